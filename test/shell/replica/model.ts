/**
 * Two models of the ledger, around the code that servers run. Raft is a given in the first: one
 * log, of which an election may drop what is not committed. The second has the reports of digests.
 */
import type { Entry, Payload } from "../../../kernel/index.ts";
import { type Protocol, toAll } from "../../../model-checker/index.ts";
import {
  applyCommand,
  applyEntry,
  beginningOf,
  type Restored,
} from "../../../shell/replica/apply-entry.ts";
import { compareDigests, type DigestList } from "../../../shell/replica/digests.ts";
import { type LedgerRecord, ledgerCommand } from "../../../shell/replica/ledger.ts";
import { preambleOf, restored } from "../../../shell/replica/snapshot-contents.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

export const rightCode = { applyEntry, applyCommand, preambleOf, compareDigests };
export type Code = typeof rightCode;

const machineOf = (version: number, throws: boolean): StateMachine<string, string> => ({
  initial: "",
  version,
  apply: (state, command, _, inForce = 0) => {
    if (throws && command === "b") throw new Error("a bug");
    const next = state + (version > 0 && inForce > 0 ? command.toUpperCase() : command);
    return { state: next, response: next };
  },
  snapshot: String,
  restore: String,
});
/** `fixed` no longer throws, and does not say so. `next` also behaves otherwise in version 1. */
const MACHINES = {
  buggy: machineOf(0, true),
  fixed: machineOf(0, false),
  next: machineOf(1, false),
};
type Release = keyof typeof MACHINES;

interface Replica {
  readonly release: Release;
  readonly at: Restored<string>;
  readonly snapshot: { index: number; term: number; bytes: readonly number[] } | null;
  /** Why it applies nothing, or does not start. */
  readonly halt: string | null;
}

export interface World {
  readonly log: readonly Entry[];
  readonly commit: number;
  readonly term: number;
  /** Null after the leader's restart. */
  readonly leader: number | null;
  /** The version of its opening; null before that. */
  readonly opened: number | null;
  readonly replicas: readonly Replica[];
  /** For each index, the state and the outcome that a client may have been told first. */
  readonly past: readonly string[];
  readonly isContradicted: boolean;
  readonly left: { terms: number; commands: number; restarts: number; snapshots: number };
}

type Input = { readonly kind: string; readonly on: number; readonly what?: string | number };

/** Two replicas begin with the releases `first`, and restart with any of `releases`. */
export interface Scope {
  readonly first: readonly Release[];
  readonly releases: readonly Release[];
  readonly left: World["left"];
  readonly witnesses: readonly (keyof typeof WITNESSES)[];
}

const isHalted = (text: string) => (it: World) =>
  it.replicas.some(({ halt }) => halt?.includes(text));
const WITNESSES = {
  "a replica cannot reproduce a success": isHalted("as a success"),
  "a replica lacks the version": isHalted("is in force"),
  "fixed code replays a failure": ({ replicas, past }: World) =>
    replicas.some(
      ({ release, at }) => release !== "buggy" && past[at.index - 1]?.endsWith("failed"),
    ),
  "the version rises between two commands": ({ past }: World) =>
    past.some((it) => it.includes("bB")),
};

export function outcomes(code: Code, scope: Scope): Protocol<World, never, Input> {
  const replicas = scope.first.map((release) => ({
    release,
    at: beginningOf(MACHINES[release]),
    snapshot: null,
    halt: null,
  }));
  const world: World = {
    ...{ log: [], commit: 0, term: 0, leader: null, opened: null, replicas },
    ...{ past: [], isContradicted: false, left: scope.left },
  };
  const latest = scope.releases.at(-1);
  return {
    processes: { world },
    inputs: (_, it) => it.replicas.flatMap((_, on) => inputsOf(it, on, scope.releases)),
    step: (_, it, event) => {
      const next = event.kind === "input" ? after(code, it, event.input) : null;
      return next && { next };
    },
    always: {
      "the past never changes": { over: "process", holds: (it) => !it.isContradicted },
      "no replica has the code that it asks for": {
        over: "process",
        holds: (it) =>
          it.replicas.every(({ release, halt }) => !halt?.includes(`that ${release} ran`)),
      },
      "the latest code follows every log": {
        over: "process",
        holds: (it) =>
          it.replicas.every(({ release, halt }) => release !== latest || halt === null),
      },
    },
    sometimes: Object.fromEntries(
      scope.witnesses.map((name) => [name, { over: "process", holds: WITNESSES[name] }]),
    ),
  };
}

function inputsOf(
  { left, leader, log, commit, replicas }: World,
  on: number,
  releases: readonly Release[],
): readonly Input[] {
  const { at, halt, release } = replicas[on]!;
  const offered = (isEnabled: boolean, kind: string, all: readonly (string | number)[] = [""]) =>
    isEnabled ? all.map((what) => ({ kind, on, what })) : [];
  const survivors = Array.from({ length: log.length - commit + 1 }, (_, more) => commit + more);
  const ahead = replicas[1 - on]!.snapshot;
  return [
    ...offered(
      left.terms > 0 && (on === 0 || log.length > 0),
      "is elected with entries",
      survivors,
    ),
    ...offered(leader === on && halt === null && left.commands > 0, "rehearses", ["b"]),
    ...offered(halt === null && at.index < log.length, "applies"),
    ...offered(halt === null && at.index > 0 && left.snapshots > 0, "takes a snapshot"),
    ...offered(leader === 1 - on && (ahead?.index ?? 0) > at.index, "installs"),
    ...offered(
      left.restarts > 0,
      "restarts as",
      releases.filter((it) => it !== release),
    ),
  ];
}

function after(code: Code, world: World, { kind, on, what }: Input): World | null {
  const self = world.replicas[on]!;
  const machine = MACHINES[self.release];
  const spend = (name: keyof World["left"]) => ({ ...world.left, [name]: world.left[name] - 1 });
  const becomes = (next: Replica): World => ({ ...world, replicas: world.replicas.with(on, next) });
  switch (kind) {
    case "is elected with entries": {
      const next = { ...world, log: world.log.slice(0, Number(what)), term: world.term + 1 };
      return appended(
        { ...next, leader: on, opened: null, left: spend("terms") },
        { kind: "no-op" },
      );
    }
    case "rehearses":
      return rehearsed(code, { ...world, left: spend("commands") }, self, String(what));
    case "applies": {
      const { at, outcome, halt } = code.applyEntry(machine, self.at, world.log[self.at.index]!);
      // An entry counts as committed from the moment when a replica is given it.
      const commit = Math.max(world.commit, at.index);
      if (halt) return { ...becomes({ ...self, halt: `${halt.what}; ${halt.needs}` }), commit };
      const told = `${at.state} ${outcome?.failure ? "failed" : ""}`;
      const past = at.index > world.past.length ? [...world.past, told] : world.past;
      const isContradicted = world.isContradicted || past[at.index - 1] !== told;
      return { ...becomes({ ...self, at }), commit, past, isContradicted };
    }
    case "takes a snapshot": {
      const { index, term, state, ledger } = self.at;
      const bytes = [...code.preambleOf(ledger), ...Buffer.from(state)];
      return {
        ...becomes({ ...self, snapshot: { index, term, bytes } }),
        left: spend("snapshots"),
      };
    }
    case "installs": {
      const next = started({ ...self, snapshot: world.replicas[1 - on]!.snapshot });
      return next.halt === null ? becomes(next) : null;
    }
    default: {
      const next = becomes(started({ ...self, release: what as Release }));
      return {
        ...next,
        leader: world.leader === on ? null : world.leader,
        left: spend("restarts"),
      };
    }
  }
}

function started(self: Replica): Replica {
  const machine = MACHINES[self.release];
  if (self.snapshot === null) return { ...self, at: beginningOf(machine), halt: null };
  const { index: lastIndex, term: lastTerm, bytes } = self.snapshot;
  const configuration = { voters: [], outgoingVoters: [], learners: [] };
  try {
    const at = restored(machine, { lastIndex, lastTerm, configuration }, Uint8Array.from(bytes));
    return { ...self, at, halt: null };
  } catch (error) {
    return { ...self, halt: (error as Error).message };
  }
}

function appended(world: World, payload: Payload): World {
  const entry = { index: world.log.length + 1, term: world.term, payload };
  return { ...world, log: [...world.log, entry] };
}

function recorded(world: World, record: LedgerRecord): World {
  return appended(world, { kind: "command", command: ledgerCommand("id", record) });
}

/** The leader's part, which `Recorder` plays in a server. */
function rehearsed(code: Code, before: World, self: Replica, command: string): World | null {
  const machine = MACHINES[self.release];
  const version = Math.min(...before.replicas.map(({ release }) => MACHINES[release].version ?? 0));
  const rules = { version, by: self.release, code: 0, isRehearsed: true, isInSnapshots: true };
  const isOpen = before.opened !== null && before.opened >= version;
  const world = isOpen
    ? before
    : recorded({ ...before, opened: version }, { kind: "opening", ...rules });
  let tip = self.at;
  for (const entry of world.log.slice(tip.index)) {
    const { at, halt } = code.applyEntry(machine, tip, entry);
    if (halt) return null;
    tip = at;
  }
  const failure = code.applyCommand(machine, tip, world.term, command).outcome?.failure;
  if (!failure) return appended(world, { kind: "command", command });
  return recorded(world, { kind: "failure", command, message: "it threw" });
}

interface Taken {
  readonly scheme: string;
  readonly digests: DigestList;
}

export interface Voter extends Taken {
  /** What its state is; "right" unless its code is wrong. */
  readonly state: string;
  readonly heard: Readonly<Record<string, Taken>>;
  readonly isStopped: boolean;
  readonly hasAlarm: boolean;
}

/**
 * The last of `voters` has wrong code, and so has the learner. Each may restart once with another
 * `digest`, and may skip a checkpoint. Reports arrive late, again, or never.
 */
export function digests(
  code: Code,
  voters: readonly string[],
  learners: readonly string[],
): Protocol<Voter, Taken> {
  const configuration = { voters, outgoingVoters: [], learners };
  const ids = [...voters, ...learners];
  const blank = { scheme: "old", digests: [], heard: {}, isStopped: false, hasAlarm: false };
  const stateOf = (at: number) => (at < voters.length - 1 ? "right" : "wrong");
  const last = learners.length > 0 ? 1 : 2;
  const compared = (id: string, self: Voter): Voter => {
    const { decided, differing } = code.compareDigests(
      id,
      self,
      Object.entries(self.heard).sort(),
      configuration,
    );
    return {
      ...self,
      isStopped: decided ? !decided.agrees : self.isStopped,
      hasAlarm: differing.length > 0,
    };
  };
  return {
    processes: Object.fromEntries(ids.map((id, at) => [id, { ...blank, state: stateOf(at) }])),
    inputs: (id, { scheme, digests }) => [
      ...[1, 2].filter((at) => at <= last && at > (digests.at(-1)?.[0] ?? 0)).map(String),
      ...(scheme === "old" && learners.length === 0 && id !== voters.at(-1) ? ["upgrade"] : []),
    ],
    step(id, self, event) {
      if (event.kind === "message") {
        return {
          next: compared(id, { ...self, heard: { ...self.heard, [event.from]: event.message } }),
        };
      }
      if (event.input === "upgrade") return { next: { ...self, ...blank, scheme: "new" } };
      const { scheme, state } = self;
      const digests = [
        ...self.digests,
        [Number(event.input), `${scheme} ${state} ${event.input}`] as const,
      ];
      const others = ids.filter((it) => it !== id);
      return { next: compared(id, { ...self, digests }), sent: toAll(others, { scheme, digests }) };
    },
    always: {
      "no right replica stops": {
        over: "process",
        holds: (it) => !it.isStopped || it.state !== "right",
      },
      "an alarm has a cause": {
        over: "process",
        holds: ({ hasAlarm, state, scheme, heard }) =>
          !hasAlarm ||
          state !== "right" ||
          Object.values(heard).some(
            (it) => it.scheme === scheme && it.digests[0]?.[1].includes("wrong"),
          ),
      },
    },
    sometimes: {
      "a right replica raises an alarm": {
        over: "process",
        holds: (it) => it.hasAlarm && it.state === "right",
      },
      ...(voters.length > 2 && {
        "a wrong replica stops": { over: "process", holds: (it: Voter) => it.isStopped },
      }),
    },
  };
}
