/**
 * A model of the rule of outcomes, around the `Replica` that servers run. Raft is a given: one log,
 * of which an election may drop what is not committed. Each server learns of commits by itself,
 * any number at a time, and then goes as far as it can, as the driver does.
 */
import type { Entry, Payload } from "../../../kernel/index.ts";
import type { Protocol } from "../../../model-checker/index.ts";
import { applyEntry, type Restored, type Step } from "../../../shell/machine/apply-entry.ts";
import {
  emptyLedger,
  isRehearsedIn,
  type LedgerRecord,
  ledgerCommand,
  ledgerRecordOf,
  outcomeRecordOf,
} from "../../../shell/machine/ledger.ts";
import { replaying } from "../../../shell/machine/replay.ts";
import { type Occasion, Replica } from "../../../shell/machine/replica.ts";
import {
  type MachineKind,
  type ReplicaState,
  replicaStateAt,
  resumeStored,
} from "../../../shell/machine/replica-state.ts";
import { preambleOf, restored } from "../../../shell/snapshots/snapshot-contents.ts";
import type { StateMachine } from "../../../state-machine/index.ts";

type Text = { text: string };

/** What each code does at the command "b". Every other command succeeds. */
const CODES = {
  buggy: { throws: true, source: "buggy", version: 0 },
  fixed: { throws: false, source: "fixed", version: 0 },
  /** `buggy` with another comment. */
  reworded: { throws: true, source: "reworded", version: 0 },
  /** The fix is outside the text of `apply`. */
  hidden: { throws: false, source: "buggy", version: 0 },
  /** It behaves otherwise in version 1. */
  next: { throws: false, source: "next", version: 1 },
  /** It changes its state before it throws. */
  careless: { throws: true, source: "careless", version: 0 },
  /**
   * `buggy` on a server that knows no judge, and decides alone. Stored logs have its terms: without
   * an opening, or with one that has no judge.
   */
  alone: { throws: true, source: "buggy", version: 0 },
};
type Code = keyof typeof CODES;

const machineOf = (code: Code, kind: MachineKind): StateMachine<Text, null> => ({
  initial: { text: "" },
  version: CODES[code].version,
  apply: (given, command, _, inForce = 0) => {
    const state = kind === "immutable" ? { ...given } : given;
    if (code === "careless") state.text += "?";
    if (CODES[code].throws && command === "b") throw new Error("a bug");
    state.text += CODES[code].version > 0 && inForce > 0 ? command.toUpperCase() : command;
    return { state, response: null };
  },
  snapshot: ({ text }) => text,
  restore: (text) => ({ text }),
});

interface Server {
  code: Code;
  state: ReplicaState<Text, null>;
  snapshot: { index: number; term: number; bytes: string } | null;
  /** What a stored machine has on its disk. */
  disk: Restored<Text> | null;
}

interface World {
  log: Entry[];
  commit: number;
  term: number;
  /** Null after the leader's restart. */
  leader: number | null;
  leaderCodes: Code[];
  /** The version of its opening; null before that. */
  opened: number | null;
  servers: Server[];
  /** For each command, the state and the outcome that a client may have been told first. */
  past: Record<number, string>;
  isContradicted: boolean;
  left: { terms: number; restarts: number; snapshots: number; records: number; commands: string };
}

type Input = { readonly kind: keyof Actions; readonly on: number; readonly what: string | number };

/** Two servers begin with the codes `first`, and restart with any of `codes`. */
export interface Scope {
  readonly kind: MachineKind;
  readonly first: readonly Code[];
  readonly codes: readonly Code[];
  /** How a leader may open its term. Safety must not depend on what it has heard of other code. */
  readonly modes: readonly ("prompt" | "deferred")[];
  /** The outcome records that a leader may append without being paused. */
  readonly occasions: readonly Occasion[];
  /** An opening has `isStrict`, unless a server decides alone. */
  readonly isStrict?: boolean;
  readonly left: World["left"];
  readonly always: readonly (keyof typeof PROPERTIES)[];
  readonly witnesses: readonly (keyof typeof WITNESSES)[];
}

const troubleOf = ({ state }: Server) => state.contradiction ?? state.halt;
const says = (text: string) => (it: World) => it.servers.some((s) => troubleOf(s)?.includes(text));
const failures = ({ log, commit }: World) =>
  log.slice(0, commit).flatMap((entry) => {
    const record = outcomeRecordOf(entry);
    return record?.failure ? [{ command: log[record.upTo - 1]!, record: entry }] : [];
  });

/**
 * The documented limit: a successor has thrown at a command that a leader with other behaviour may
 * have answered at once.
 */
const mayBeRevoked = (world: World) =>
  failures(world).some(({ command, record }) => {
    const ofTerm = world.log.slice(0, record.index).filter(({ term }) => term === command.term);
    const opening = ofTerm
      .filter(({ index }) => index < command.index)
      .flatMap((entry) => Object(ledgerRecordOf(entry)).judge ?? [])
      .at(-1);
    const isPrompt = opening?.isPrompt && !ofTerm.some((entry) => outcomeRecordOf(entry)?.isLast);
    return isPrompt && !CODES[world.leaderCodes[command.term - 1]!].throws;
  });

const PROPERTIES = {
  "a leader that has committed its log has applied it": ({ servers, leader, log }: World) =>
    servers.every(
      (server, on) =>
        on !== leader ||
        server.state.outcomes.index < log.length ||
        server.state.at.index === log.length ||
        troubleOf(server) !== null,
    ),
  "the past never changes": (it: World) => !it.isContradicted,
  "the past changes only by a new throw at an open success": (it: World) =>
    !it.isContradicted || mayBeRevoked(it),
  "no server stops or raises an alarm": (it: World) =>
    it.servers.every((server) => troubleOf(server) === null && server.state.alarm === null),
  "no replica has the code that it asks for": (it: World) =>
    it.servers.every(({ state, code }) => {
      const term = /ran in term (\d)/.exec(state.halt ?? "")?.[1];
      return term === undefined || it.leaderCodes[Number(term) - 1] !== code;
    }),
  "code that never throws follows every log": (it: World) =>
    it.servers.every(
      (server) => CODES[server.code].throws || !server.state.halt?.includes("threw"),
    ),
  // A restart reveals what a disk has, although no command is released.
  "replicas that have applied the log agree, or one says so": ({ servers, log }: World) =>
    new Set(servers.map(({ state }) => state.at.state.text)).size === 1 ||
    servers.some((it) => it.state.at.index < log.length || (troubleOf(it) ?? it.state.alarm)),
  "a replica that has a failed command says so": (it: World) =>
    it.servers.every(
      (server) =>
        !server.state.at.state.text.includes("b") ||
        server.state.held.length > 0 ||
        failures(it).every(({ record }) => record.index > server.state.outcomes.index) ||
        (troubleOf(server) ?? server.state.alarm) !== null,
    ),
};

const WITNESSES = {
  "a replica cannot reproduce a success": says("the log has that command as a success"),
  "a successor revokes a success": (it: World) => it.isContradicted,
  "two failures wait for one commit": ({ log, commit }: World) =>
    log.slice(commit).filter((entry) => outcomeRecordOf(entry)?.failure).length > 1,
  "other text records an open failure": (it: World) =>
    failures(it).some(
      ({ command, record }) => it.leaderCodes[command.term - 1] !== it.leaderCodes[record.term - 1],
    ),
  "a replica is overruled": says("has recorded its failure"),
  "a replica lacks the version": says("is in force"),
  "a successor records a failure": (it: World) =>
    failures(it).some(({ command, record }) => command.term < record.term),
  "a snapshot lies between a command and its failure": (it: World) =>
    failures(it).some(({ command, record }) =>
      it.servers.some(
        ({ snapshot }) =>
          snapshot && snapshot.index >= command.index && snapshot.index < record.index,
      ),
    ),
  "fixed code replays a failure": ({ servers, past }: World) =>
    servers.some(
      ({ code, state }) => !CODES[code].throws && past[state.lastCommand]?.endsWith("failed"),
    ),
  "a replica has rebuilt its state": ({ servers }: World) =>
    servers.some(({ state }) => state.reruns.guardedTerms.length > 0),
  "a failure stays unrecorded": ({ servers }: World) =>
    servers.some(({ state, snapshot }) => state.succeededAfter > (snapshot?.index ?? 0)),
  "the version rises between two commands": ({ past }: World) =>
    Object.values(past).some((it) => it.includes("aA")),
};

/** A state is JSON text, so each step works on a copy of its own. */
const textOf = (world: World) =>
  JSON.stringify(world, function (name, value) {
    return name === "failure" && value ? { message: this[name].message } : value;
  });

export function outcomes(scope: Scope): Protocol<string, never, Input> {
  const servers = scope.first.map((code) => ({ code, snapshot: null, disk: null }) as Server);
  const world: World = {
    ...{ log: [], commit: 0, term: 0, leader: null, opened: null, servers },
    ...{ past: {}, leaderCodes: [], isContradicted: false, left: { ...scope.left } },
  };
  for (const on of servers.keys()) new Actions(scope, world, on).starts();
  new Actions(scope, world, 0).isElected(0);
  const over = (holds: (it: World) => boolean) =>
    ({ over: "process", holds: (text: string) => holds(JSON.parse(text)) }) as const;
  return {
    processes: { world: textOf(world) },
    inputs: (_, text) => [0, 1].flatMap((on) => inputsOf(scope, JSON.parse(text), on)),
    step: (_, text, event) => {
      if (event.kind !== "input") return null;
      const next = JSON.parse(text);
      const actions = new Actions(scope, next, event.input.on);
      actions[event.input.kind](event.input.what as never);
      actions.runs();
      return { next: textOf(next) };
    },
    always: Object.fromEntries(scope.always.map((name) => [name, over(PROPERTIES[name])])),
    sometimes: Object.fromEntries(scope.witnesses.map((name) => [name, over(WITNESSES[name])])),
  };
}

function inputsOf(scope: Scope, world: World, on: number): readonly Input[] {
  const { left, leader, log, commit, servers } = world;
  const [self, other] = [servers[on]!, servers[1 - on]!];
  const { at, held, outcomes } = self.state;
  const offered = (
    kind: Input["kind"],
    isEnabled: boolean,
    all: readonly Input["what"][] = [""],
  ) => (isEnabled ? all.map((what) => ({ kind, on, what })) : []);
  const survivors = Array.from({ length: log.length - commit + 1 }, (_, more) => commit + more);
  const [isSound, knowsJudge] = [troubleOf(self) === null, self.code !== "alone"];
  const modes = knowsJudge ? scope.modes : ["opened", "unopened"];
  // The first no-op and the openings decide nothing, so they come with a later entry.
  const news = log
    .slice(Math.max(1, outcomes.index), leader === on ? log.length : commit)
    .filter((entry) => Object(ledgerRecordOf(entry)).kind !== "opening")
    .map(({ index }) => index);
  return [
    ...offered("isElected", left.terms > 0 && commit > 0, survivors),
    ...offered("proposes", leader === on && isSound && left.commands !== "", modes),
    ...offered("learns", true, news),
    ...offered("learnsWithSnapshot", left.snapshots > 0, news),
    ...offered("records", leader === on && knowsJudge && left.records > 0, scope.occasions),
    ...offered("hears", knowsJudge && other.code !== "alone" && other.state.lastCommand > at.index),
    ...offered("takesSnapshot", isSound && held.length === 0 && at.index > 0 && left.snapshots > 0),
    ...offered("installs", leader === 1 - on && (other.snapshot?.index ?? 0) > outcomes.index),
    ...offered("restarts", left.restarts > 0 && commit > 0, scope.codes),
  ];
}

/** What the server `on` can do. Each method changes the world. */
class Actions {
  readonly #kind: MachineKind;
  readonly #isStrict: boolean;
  readonly #world: World;
  readonly #on: number;
  readonly #self: Server;

  constructor({ kind, isStrict = false }: Scope, world: World, on: number) {
    this.#isStrict = isStrict;
    this.#kind = kind;
    this.#world = world;
    this.#on = on;
    this.#self = world.servers[on]!;
    const { state } = this.#self;
    // JSON has made several objects of one.
    if (state && kind !== "immutable") {
      for (const { step } of state.held) Object.assign(step.at, { state: state.at.state });
    }
  }

  isElected(kept: number) {
    const world = this.#world;
    Object.assign(world, { log: world.log.slice(0, kept), leader: this.#on, opened: null });
    world.leaderCodes.push(this.#self.code);
    world.term++;
    world.left.terms--;
    this.#append({ kind: "no-op" });
  }

  proposes(mode: string) {
    const world = this.#world;
    const command = world.left.commands[0]!;
    world.left.commands = world.left.commands.slice(1);
    const version = Math.min(...world.servers.map(({ code }) => CODES[code].version));
    const isJudge = this.#self.code !== "alone";
    const isRehearsed = !isJudge && this.#kind !== "stored";
    if (mode !== "unopened" && (world.opened === null || world.opened < version)) {
      const { source } = this.#settings();
      const isStrict = this.#isStrict && world.servers.every((it) => it.code !== "alone");
      const judge = isJudge ? { source, isPrompt: mode === "prompt", isStrict } : undefined;
      const rules = { version, by: `n${this.#on}`, code: 0, isInSnapshots: true };
      this.#record({ kind: "opening", ...rules, isRehearsed, judge });
      world.opened = version;
    }
    const isReplaced = isRehearsed && world.opened !== null && command === "b";
    if (isReplaced) this.#record({ kind: "failure", command, message: "" });
    else this.#append({ kind: "command", command });
  }

  learns(end: number) {
    const world = this.#world;
    world.commit = Math.max(world.commit, end);
    for (const entry of world.log.slice(this.#self.state.outcomes.index, end)) {
      if (this.#self.code === "alone") this.#self.state.outcomes.index++;
      else this.#replica().committed(entry);
    }
  }

  /** It takes the snapshot after the first command, before the entries that follow. */
  learnsWithSnapshot(end: number) {
    this.learns(end);
    if (this.#appliesCommand()) this.takesSnapshot();
  }

  runs() {
    while (this.#appliesCommand());
    if (this.#self.code !== "alone") this.records("paused");
  }

  /** Returns true when it has released a command and is not paused; false if it cannot go on. */
  #appliesCommand(): boolean {
    if (this.#self.code === "alone") return this.#appliesAlone();
    const replica = this.#replica();
    const leadership = this.#leadership();
    for (;;) {
      const released = replica.release(leadership);
      if (released?.step.outcome) {
        this.#reveal(released.step, replica.isPaused);
        if (!replica.isPaused) return true;
      }
      if (released !== null) continue;
      if (replica.state.needsRebuild) this.#rebuild(replica);
      if (replica.next > replica.state.outcomes.index) return false;
      const entry = this.#world.log[replica.next - 1]!;
      if (!replica.mayTry(entry, leadership)) return false;
      replica.try(entry, leadership);
      const step = replica.state.held.at(-1)?.step;
      if (step?.outcome?.failure === null) this.#store(step.at);
    }
  }

  records(occasion: Occasion) {
    for (const record of this.#replica().dueRecords(this.#leadership(), occasion)) {
      if (occasion !== "paused") this.#world.left.records--;
      this.#record({ kind: "checkpoint", verdict: record });
      this.#replica().appended(record, this.#world.term);
    }
  }

  hears() {
    this.#replica().noticed(this.#replica(this.#world.servers[1 - this.#on]).notice);
  }

  takesSnapshot() {
    const { index, term, state, ledger } = this.#self.state.at;
    const bytes = Buffer.from(preambleOf(ledger)).toString("latin1") + state.text;
    this.#self.snapshot = { index, term, bytes };
    this.#self.disk = null;
    this.#world.left.snapshots--;
  }

  installs() {
    this.#self.snapshot = this.#world.servers[1 - this.#on]!.snapshot;
    this.#self.disk = null;
    this.starts();
  }

  restarts(code: Code) {
    const world = this.#world;
    // A stored machine that is overruled quarantines its directory.
    if (this.#kind === "stored" && this.#self.state.contradiction !== null) return;
    world.left.restarts--;
    this.#self.code = code;
    const held = world.leader === this.#on ? world.log.length : this.#self.state.outcomes.index;
    if (world.leader === this.#on) world.leader = null;
    this.starts();
    if (this.#kind !== "stored" || code === "alone") return;
    const log = world.log.slice(this.#self.snapshot?.index, held);
    resumeStored(this.#self.state, `n${this.#on}`, log);
  }

  starts() {
    try {
      this.#self.state = replicaStateAt(this.#self.disk ?? this.#beginning());
    } catch (error) {
      this.#self.state.contradiction = (error as Error).message;
    }
  }

  /**
   * It applies whatever is committed, keeps no judge in its ledger, and stores the index of a
   * failure.
   */
  #appliesAlone() {
    const { state } = this.#self;
    for (const entry of this.#world.log.slice(state.at.index, state.outcomes.index)) {
      const step = applyEntry(this.#machine(), state.at, entry);
      state.at = { ...step.at, ledger: { ...step.at.ledger, judge: undefined } };
      if (step.outcome === undefined) continue;
      const isCommand = entry.payload.kind === "command" && entry.payload.command === "b";
      if (isCommand && isRehearsedIn(step.at.ledger, entry.term))
        state.halt = "a rehearsed command fails";
      this.#store(state.at);
      this.#reveal(step, false);
      return true;
    }
    return false;
  }

  /** A machine that is paused has later commands too, and nobody reads it. */
  #reveal({ at, outcome }: Step<Text, null>, isPaused: boolean) {
    const world = this.#world;
    const told = `${isPaused ? "" : `=${at.state.text}`}:${outcome?.failure ? "failed" : "done"}`;
    const before = world.past[at.index] ?? told;
    const isPartial = isPaused || before.startsWith(":");
    const isSame = isPartial ? before.split(":")[1] === told.split(":")[1] : before === told;
    world.isContradicted ||= !isSame;
    world.past[at.index] = isPaused ? before : told;
  }

  #rebuild(replica: Replica<Text, null>) {
    const { at, outcomes, reruns } = replica.state;
    const plan = { machine: this.#machine(), settings: this.#settings(), skipsThrowing: false };
    const entries = this.#world.log.slice(0, outcomes.index);
    const steps = replaying({ ...plan, begin: () => this.#beginning() }, entries, at.index, reruns);
    let next = steps.next();
    while (!next.done) next = steps.next();
    replica.rebuilt(next.value);
  }

  #store(at: Restored<Text>) {
    if (this.#kind === "stored") this.#self.disk = structuredClone(at);
  }

  #beginning(): Restored<Text> {
    const { snapshot } = this.#self;
    if (snapshot === null) return { index: 0, term: 0, state: { text: "" }, ledger: emptyLedger };
    const configuration = { voters: [], outgoingVoters: [], learners: [] };
    const head = { lastIndex: snapshot.index, lastTerm: snapshot.term, configuration };
    return restored(this.#machine(), head, Buffer.from(snapshot.bytes, "latin1"));
  }

  #leadership() {
    const { term, leader } = this.#world;
    return { term, isOwn: leader === this.#on, appliedByPeers: 0 };
  }

  #machine() {
    return machineOf(this.#self.code, this.#kind);
  }

  #settings() {
    return {
      kind: this.#kind,
      source: CODES[this.#self.code].source,
      storesOnlySuccesses: this.#kind === "stored",
    };
  }

  #replica({ state } = this.#self) {
    return Object.assign(new Replica(this.#machine(), this.#settings(), state.at), { state });
  }

  #record(record: LedgerRecord) {
    this.#append({ kind: "command", command: ledgerCommand("id", record) });
  }

  #append(payload: Payload) {
    const { log, term } = this.#world;
    log.push({ index: log.length + 1, term, payload });
  }
}
