/** The chain of evidence: what each link shows, how far, and what it rests on. */

export interface Link {
  readonly title: string;
  readonly shows: string;
  readonly limits: string;
  readonly assumptions: readonly string[];
  /** Whether `--bug` or `--kernel` changes what its parts check. */
  readonly hasBug: boolean;
  /** The page that explains it, from the folder of the package. */
  readonly page: string;
}

export const TLA_CHECKER = "Our TLA+ checker evaluates the modules as TLC would.";
export const FINGERPRINTS = "No two states share a 64-bit fingerprint.";
const MODEL = "The model of a cluster and the properties of spec/ say what is meant.";
export const CONFORMANCE =
  "Our TLA+ checker evaluates Raft.tla as TLC would, and the refinement mapping is right.";
const SYMMETRY =
  "The model and the properties treat interchangeable servers alike. (The kernel is checked.)";
const FAIR_SCHEDULE =
  "Faults stop, messages arrive and writes complete. Timers fire, but only while nothing is in " +
  "flight, and no member times out under a leader. Servers send what RaftLiveness.tla prescribes.";

export const LINKS = {
  source: {
    title: "The theorem",
    shows:
      "Every cluster of the kernel's TypeScript has the safety properties of Raft, applies each " +
      "entry once and in order, and has linearizable reads, also with leases. With host/ and " +
      "sessions, its answers are true and linearizable, and a command takes effect at most once. " +
      "Within bounded rounds, an undisturbed candidate wins, followers catch up and a command " +
      "is committed.",
    limits:
      "Any number of servers, terms, entries and messages, for hosts that keep its assumptions. " +
      "A machine checks the induction for each statement in spec/statement/. That an " +
      "election is ever undisturbed depends on chance, and is not proved.",
    assumptions: [],
    hasBug: true,
    page: "docs/theorem.md",
  },
  proof: {
    title: "Proof of the abstract model",
    shows: "An inductive invariant implies the safety of RaftCore.tla, with membership changes.",
    limits:
      "Any number of servers, terms and entries; the instances that test the proof are bounded. " +
      "No reads, leases or liveness.",
    assumptions: [],
    hasBug: false,
    page: "tla/README.md#the-invariant-of-the-abstract-model",
  },
  refinement: {
    title: "Refinement of the abstract model",
    shows: "Raft.tla refines the proved abstract model, RaftCore.tla.",
    limits: "Bounded instances with witnesses, and random walks. Not proved.",
    assumptions: [TLA_CHECKER, FINGERPRINTS],
    hasBug: false,
    page: "tla/README.md#refinement-of-the-abstract-model",
  },
  specification: {
    title: "Specification",
    shows:
      "Raft.tla keeps its invariants, and some instances check that it refines one growing log.",
    limits: "Small clusters. The counts of states must equal those recorded from TLC.",
    assumptions: [TLA_CHECKER, FINGERPRINTS],
    hasBug: false,
    page: "tla/README.md",
  },
  liveness: {
    title: "Liveness of the specification",
    shows:
      "Once faults stop, Raft.tla under a fair schedule elects a leader, decides commands, " +
      "answers reads, catches followers up and leaves joint configurations.",
    limits:
      "Up to three servers and two faults; each instance checks the properties that it names. " +
      "Not of the kernel: step conformance does not preserve liveness.",
    assumptions: [TLA_CHECKER, FINGERPRINTS, FAIR_SCHEDULE],
    hasBug: false,
    page: "tla/README.md#liveness",
  },
  scopes: {
    title: "Model checking and conformance",
    shows: "No property fails in a cluster of real kernels, and Raft.tla permits every step.",
    limits: "Every state within the bounds of a scope. Conformance only where a claim names it.",
    assumptions: [MODEL, SYMMETRY, FINGERPRINTS],
    hasBug: true,
    page: "docs/model-checking.md#scopes",
  },
  canaries: {
    title: "Canaries",
    shows: "The bounds of a scope are wide enough to catch seeded bugs by their harm to clients.",
    limits: "Known bugs, around which the scopes were designed.",
    assumptions: [],
    hasBug: false,
    page: "docs/lists/seeded-bugs.md",
  },
  unbounded: {
    title: "Abstract interpretation",
    shows:
      "Safety for any number of messages, with a certificate that a separate verifier accepts.",
    limits: "Servers, terms, logs and requests stay bounded. No liveness.",
    assumptions: [MODEL, SYMMETRY],
    hasBug: true,
    page: "model-checker/unbounded/README.md",
  },
  "second-count": {
    title: "Second count",
    shows: "An independent search counts as many states as the engine, and finds no violation.",
    limits: "Without conformance. It shares the model and the properties with the engine.",
    assumptions: [MODEL, SYMMETRY],
    hasBug: true,
    page: "cli/README.md#the-second-count",
  },
  schedules: {
    title: "Random schedules",
    shows: "The properties hold with 3, 5 and 7 voters, which recover once faults stop.",
    limits: "Samples: they find bugs and prove nothing. No conformance.",
    assumptions: [MODEL],
    hasBug: true,
    page: "model-checker/raft/random/README.md",
  },
  steps: {
    title: "Random steps",
    shows:
      "Single steps from random states keep the step rules and conform to Raft.tla. " +
      "Sessions agree with a plain model.",
    limits: "Samples, without the model of a cluster. No property of several servers.",
    assumptions: [CONFORMANCE],
    hasBug: true,
    page: "model-checker/raft/random/README.md#single-steps",
  },
} as const satisfies Readonly<Record<string, Link>>;

export type LinkName = keyof typeof LINKS;

/** What no plan shows. */
export const NOT_COVERED: readonly string[] = [
  "Anything beyond the bounds of a claim.",
  "Liveness of the kernel, but for the theorem's bounds on progress, possible progress where a " +
    "claim names it, and recovery in random schedules.",
  "The server around host/: disk, network, timers and the service. Simulation, fault injection " +
    "and mutation testing are separate commands.",
  "Byzantine servers, forged messages, and disks that lose or corrupt fsynced data.",
  "Lease reads under unbounded clock drift.",
  "Bugs in the tools: the checkers, the SMT solver, the compilers and Node.",
];
