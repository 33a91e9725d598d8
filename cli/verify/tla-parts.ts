/** The parts about the TLA+ modules. Each is a run of `quorate tla`. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { counted } from "../../lib/text/format.ts";
import { ROOT } from "../common/package-files.ts";
import { grouped, statesText } from "../common/progress.ts";
import { FINGERPRINTS, TLA_CHECKER } from "./links.ts";
import { type Claim, commandOf, type Outcome, outcome, type Part, resultOf } from "./part.ts";

const WALKS = { seed: 1, walks: 20, depth: 600 };
/** A proof of an invariant that lacks one of these does not show the claim. */
const THEOREMS = ["ElectionSafety", "LogMatching", "LeaderCompleteness", "StateMachineSafety"];
const LIVENESS: Readonly<Record<string, string>> = {
  LeaderElectedProp: "a leader is elected and stays",
  CommandDecidedProp: "an accepted command is applied by every running member or superseded",
  ReadAnsweredProp: "a read is answered or rejected unless its server crashes",
  FollowerCatchesUpProp: "a lagging follower catches up",
  JointLeftProp: "a joint configuration is left",
  RefinesRaftProp: "each step is one of Raft.tla or a stutter",
};

const read = (file: string): string => readFileSync(join(ROOT, "tla", file), "utf8");

/** The arguments as a process gets them, wherever it runs. */
function located(args: readonly string[]): readonly string[] {
  const paths = args.map((word) => (word.startsWith("tla/") ? join(ROOT, word) : word));
  return [...paths, "--json", "--quiet"];
}

/** What `tla prove --json` prints. */
interface Proved {
  readonly verdict: string;
  readonly solver: string;
  readonly count: number;
  readonly invariants: readonly string[];
  readonly conditions: readonly { verdict: string; action: string; goal: string }[];
  readonly premises: readonly { verdict: string; name: string }[];
  readonly assumptions: readonly string[];
  readonly counterexample: object | null;
}

function proofPart(): Part {
  const args = ["tla", "prove", "tla/RaftCore.tla"];
  return {
    id: "proof/RaftCore",
    link: "proof",
    claim:
      "RaftCore.tla has an inductive invariant that implies Election Safety, Log Matching, " +
      "Leader Completeness and State Machine Safety.",
    bounds: ["none: any number of servers, terms, entries and membership changes"],
    assumptions: ["The ASSUMEs of RaftCore.tla hold, and the translation and Z3 are right."],
    details: [commandOf(args)],
    needs: "z3-solver",
    async run({ quorate }) {
      const { code, data } = await quorate<Proved>(located(args));
      const { count, conditions, premises, solver, counterexample } = data;
      const open = conditions.filter(({ verdict }) => verdict !== "proved");
      const proved = conditions.length - open.length;
      const absent = THEOREMS.filter((name) => !conditions.some(({ goal }) => goal === name));
      const isProved = data.verdict === "proved" && proved === count && absent.length === 0;
      const summary = `${solver} proved ${proved} of ${counted(count, "verification condition")}.`;
      return outcome(resultOf(code, isProved), summary, {
        findings: {
          "Rests on": data.assumptions,
          "Not proved": open.map(({ action, goal, verdict }) => `${action}: ${goal} (${verdict})`),
          "The goal of no condition": absent,
          "Vacuity checks": premises.map(({ name, verdict }) => `${name} (${verdict})`),
        },
        output: counterexample && JSON.stringify(counterexample, null, 2),
        figures: { conditions: count, proved },
      });
    },
  };
}

/** What `tla check --json` prints. With `--simulate` it has `walks` and `steps`. */
interface Checked {
  readonly verdict: string;
  readonly stoppedBy: string | null;
  readonly distinct: number;
  readonly walks?: number;
  readonly steps: number;
  readonly gaps?: readonly string[];
  readonly leftOut: readonly string[];
  readonly witnesses: readonly { name: string; reached: boolean }[];
  readonly properties: readonly { name: string; result: string }[];
  readonly violation: { kind: string; name: string } | null;
  readonly trace: readonly { action: string | null }[] | null;
}

interface Instance extends Pick<Claim, "link" | "claim"> {
  readonly module: string;
  /** The name of the configuration, without `.cfg`. */
  readonly config: string;
  readonly isSimulated?: boolean;
  /** The distinct states that are recorded for it. */
  readonly expected?: number;
  /** Whether TLC counted them. */
  readonly isConfirmed?: boolean;
  /** The properties that the claim names: each must be reported to hold. */
  readonly properties?: readonly string[];
}

function instancePart(instance: Instance): Part {
  const { link, claim, module, config, isSimulated } = instance;
  const walks = Object.entries(WALKS).flatMap(([flag, value]) => [`--${flag}`, `${value}`]);
  const args = [
    ...["tla", "check", `tla/${module}.tla`, "--config", `tla/${config}.cfg`],
    ...(isSimulated ? ["--simulate", ...walks] : []),
  ];
  const sample = `${WALKS.walks} walks of at most ${WALKS.depth} states, from seed ${WALKS.seed}`;
  return {
    id: `${link}/${config}`,
    link,
    claim,
    bounds: [...(isSimulated ? [sample] : []), ...boundsOf(read(`${config}.cfg`))],
    assumptions: link === "proof" ? [TLA_CHECKER, FINGERPRINTS] : [],
    details: [commandOf(args)],
    async run({ quorate }) {
      const { code, data } = await quorate<Checked>(located(args));
      const problem = problemOf(data, instance);
      const isFinished = data.verdict === (isSimulated ? "simulated" : "exhausted");
      const where = isSimulated
        ? `${counted(data.walks ?? 0, "random walk")} of ${grouped(data.steps)} steps in all`
        : `all ${statesText(data.distinct)}`;
      const tlc = instance.isConfirmed ? ", as many as TLC counted" : "";
      const summary = problem ?? `No violation in ${where}${tlc}.`;
      return outcome(resultOf(code, isFinished && problem === null), summary, detailsOf(data));
    },
  };
}

function problemOf(data: Checked, instance: Instance): string | null {
  const { expected, isConfirmed, properties = [] } = instance;
  const { violation, stoppedBy, gaps = [], leftOut, distinct } = data;
  if (violation?.kind === "witness") return `Not reached: witness ${violation.name}.`;
  if (violation !== null) return `Violated: ${violation.kind} ${violation.name}.`;
  if (stoppedBy !== null) return `Stopped at a limit (${stoppedBy}).`;
  if (gaps.length + leftOut.length > 0) return `Not checked: ${[...gaps, ...leftOut].join("; ")}.`;
  const held = data.properties.filter(({ result }) => result === "holds").map(({ name }) => name);
  const open = properties.filter((name) => !held.includes(name));
  if (open.length > 0) return `Not checked: ${open.join("; ")}.`;
  if (expected === undefined || distinct === expected) return null;
  const source = isConfirmed ? "TLC counted" : "the record has";
  return `Counted ${statesText(distinct)}, but ${source} ${grouped(expected)}.`;
}

function detailsOf(data: Checked): Partial<Outcome> {
  const { properties, witnesses, trace, distinct, walks, steps } = data;
  return {
    findings: {
      Properties: properties.map(({ name }) => name),
      Reached: witnesses.filter(({ reached }) => reached).map(({ name }) => name),
    },
    output: trace?.map(({ action }) => action ?? "Init").join("\n") || null,
    figures: walks === undefined ? { states: distinct } : { walks, steps },
  };
}

/** The sections of a configuration that say which behaviours are searched, one a line. */
function boundsOf(config: string): readonly string[] {
  const sections = config.replace(/\\\*.*\n/g, "").split(/\n(?=\S)/);
  return sections
    .filter((section) => !/^(INVARIANT|PROPERT|CHECK_DEADLOCK)/.test(section))
    .map((section) => section.trim().replace(/\n\s*/, " ").replace(/\n\s*/g, "; "));
}

/** The first comment of a configuration, without its remarks on how to run it. */
function aboutOf(config: string): string {
  const [comment = ""] = /^(?:\\\* .*\n)+/.exec(read(`${config}.cfg`)) ?? [];
  const [about = ""] = comment.split(/^\\\* (?:TLC|Too large)/m);
  return about.replace(/\\\* /g, "").replace(/\n/g, " ").trim();
}

function configsOf(module: string): readonly string[] {
  const files = readdirSync(join(ROOT, "tla")).filter((name) => name.startsWith(module));
  return files.flatMap((name) => /^(.*)\.cfg$/.exec(name)?.[1] ?? []).sort();
}

/** The recorded counts, by the name of the configuration. They are TLC's unless `tlc` is false. */
function countsIn(
  file: string,
): readonly { config: string; expected: number; isConfirmed: boolean }[] {
  const counts: readonly { config: string; distinct: number; tlc?: boolean }[] = JSON.parse(
    read(file),
  );
  return counts.map(({ config, distinct, tlc = true }) => {
    return { config: config.replace(/\.cfg$/, ""), expected: distinct, isConfirmed: tlc };
  });
}

/** A claim names only the temporal properties that its configuration lists. */
function livenessInstances(): readonly Instance[] {
  return countsIn("livenessCounts.json").map((counts) => {
    const { config } = counts;
    const words = read(`${config}.cfg`).split(/\s+/);
    const properties = Object.keys(LIVENESS).filter((name) => words.includes(name));
    const shown = properties.map((name) => LIVENESS[name]).join(", and ");
    const claim = `In every fair behaviour of RaftLiveness.tla, ${shown}. ${aboutOf(config)}`;
    const module = existsSync(join(ROOT, "tla", `${config}.tla`)) ? config : "MCRaftLiveness";
    return { link: "liveness", claim, module, ...counts, properties };
  });
}

/** The proof, the instances that test it, the refinement, and the instances of `Raft.tla`. */
export function tlaParts(): readonly Part[] {
  const ofProof = Object.entries({
    MCRaftCore: "The proved invariant also holds when the model checker evaluates it.",
    MCRaftCoreRun: "The proof is not vacuous: RaftCore.tla has a run with changes and two leaders.",
    MCRaftHosts: "What is proved of RaftHosts.tla also holds when the model checker evaluates it.",
    MCRaftHostsLease: "A lease of RaftReads.tla is held, outlives a crash, and ends.",
    MCRaftHostsRun: "RaftHosts.tla has a run that takes every action, and answers a read.",
    MCRaftNear: "With four servers, the configurations of Raft.tla meet what the proof assumes.",
  }).map(([config, claim]): Instance => ({ link: "proof", claim, module: config, config }));
  const ofRefinement = ["RaftImplementsCore", "RaftWalks"].flatMap((module) =>
    configsOf(module).map((config): Instance => {
      const isSimulated = module === "RaftWalks";
      const where = isSimulated ? "a sample of random walks" : "this instance";
      const claim = `Raft.tla refines RaftCore.tla in ${where}. ${aboutOf(config)}`;
      return { link: "refinement", claim, module, config, isSimulated };
    }),
  );
  const ofSpecification = countsIn("counts.json").map((counts): Instance => {
    const claim = `Raft.tla keeps the properties of this instance. ${aboutOf(counts.config)}`;
    return { link: "specification", claim, module: "MCRaft", ...counts };
  });
  const instances = [...ofProof, ...ofRefinement, ...ofSpecification, ...livenessInstances()];
  return [proofPart(), ...instances.map(instancePart)];
}
