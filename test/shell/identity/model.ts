/**
 * The admission protocol as a `Protocol`: the real functions of `shell/identity/`, and operators
 * who wipe, copy, remount and mix up disks. Credentials may be late, lost and reordered.
 *
 * Raft is abstracted. A server that participates may write, and the first identity record that is
 * proposed for a name is committed. Fields that begin with `ghost` are for the properties alone.
 */
import type { Protocol, Reaction } from "../../../model-checker/index.ts";
import * as admission from "../../../shell/identity/admission.ts";
import type { AdmissionState } from "../../../shell/identity/admission-state.ts";
import type { Credentials, RunStart, StoredIdentity } from "../../../shell/interfaces/identity.ts";

export type Code = Pick<typeof admission, "started" | "meet" | "introduction" | "afterRecord">;
export const rightCode: Code = admission;

export interface Disk {
  readonly directory: string;
  readonly writes: number;
  /** The runs that it has had. */
  readonly earlier: readonly RunStart[];
  readonly stored: StoredIdentity;
  /** It was made with `--join`. */
  readonly joins: boolean;
  /** Which log it has a part of; null if none. */
  readonly ghostLog: string | null;
}

export interface Server {
  readonly self: AdmissionState;
  readonly joins: boolean;
  readonly ghostLog: string | null;
  /** The disk that was unmounted or copied last. */
  readonly spare: Disk | null;
  readonly runs: number;
  /** It has its own disk, with all that was written to it. */
  readonly ghostIsHealthy: boolean;
  readonly ghostSpareIsHealthy: boolean;
  /** The most writes with which it has admitted each incarnation. */
  readonly ghostHeard: Readonly<Record<string, { readonly run: string; readonly writes: number }>>;
  /** The incarnation with which each peer was last admitted. */
  readonly admitted: Readonly<Record<string, string>>;
}

interface Message extends Required<Credentials> {
  readonly ghostLog: string | null;
}

/** A server writes to a log, a peer hears it while one of them has a term, or a record commits. */
type Fact =
  | { readonly log: string; readonly directory: string; readonly heard?: string }
  | { readonly binds: string };

type Directories = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

interface History {
  /** For each log: the directories with which each server has written to it. */
  readonly writers: Directories;
  /** For each bootstrapped log: the directories with which each server may have voted in it. */
  readonly voters: Directories;
  readonly bound: readonly string[];
}

/** A `crash` loses the high-water marks that were not stored yet. */
export type Mistake =
  "restart" | "crash" | "wipe" | "wipe-and-join" | "foreign" | "copy" | "remount";

export interface Scenario {
  /** The disks at the beginning. A process `n1'` runs as `n1`, on a copy of its disk. */
  readonly disks: Readonly<Record<string, Disk>>;
  readonly bootstrapMembers: readonly string[];
  /** The operator mistakes that can hit each server, and its number of restarts. */
  readonly mistakes: Readonly<Record<string, readonly Mistake[]>>;
  readonly restarts: number;
  /**
   * The writes of these servers are counted, up to three. Other counts stay, which saves states, except that the first term of a bootstrap shows.
   */
  readonly counted?: readonly string[];
  /** The server that may commit an identity record. */
  readonly leader?: string;
  /** It has been down since the copies were made, so it cannot know that they are not the real. */
  readonly behind?: string;
  /** No server begins a term. */
  readonly isIdle?: boolean;
  /** Not even the first write is counted, for properties that do not ask who has a term. */
  readonly hidesTerms?: boolean;
}

const FIRST_RUN: RunStart = { run: "earlier", found: 1 };

export function emptyDisk(directory: string, joins = false): Disk {
  return { directory, writes: 1, earlier: [], stored: { peers: {} }, joins, ghostLog: null };
}

/**
 * The disk of `id` in a running cluster, whose bootstrap members' directories are called
 * `log/NAME`.
 */
export function memberDisk(log: string, id: string, bootstrapMembers: readonly string[]): Disk {
  const incarnations = Object.fromEntries(bootstrapMembers.map((name) => [name, `${log}/${name}`]));
  const marks = bootstrapMembers
    .filter((peer) => peer !== id)
    .map((peer) => [peer, { directory: `${log}/${peer}`, ...FIRST_RUN, writes: 2, earlier: [] }]);
  const cluster = { id: log, incarnations, isLogged: false };
  const stored = { peers: Object.fromEntries(marks), cluster, witnessed: 2 };
  const data = { directory: `${log}/${id}`, writes: 2, earlier: [FIRST_RUN] };
  return { ...data, stored, joins: false, ghostLog: log };
}

/** The disks of the cluster `real` after `ids` have run on together, up to `writes` each. */
export function ranOn(
  log: string,
  ids: readonly string[],
  members: readonly string[],
  writes: number,
): Record<string, Disk> {
  const run = { run: `on in ${log}`, found: 2 };
  const diskOf = (id: string): Disk => {
    const disk = memberDisk("real", id, members);
    const marks = ids
      .filter((peer) => peer !== id)
      .map((peer) => [peer, { directory: `real/${peer}`, ...run, writes, earlier: [FIRST_RUN] }]);
    const peers = { ...disk.stored.peers, ...Object.fromEntries(marks) };
    const stored = { ...disk.stored, peers, witnessed: writes };
    return { ...disk, writes, earlier: [FIRST_RUN, run], stored, ghostLog: log };
  };
  return Object.fromEntries(ids.map((id) => [log === "real" ? id : `${id}'`, diskOf(id)]));
}

const nameOf = (process: string): string => process.replace("'", "");
const isCopy = (process: string): boolean => process.endsWith("'");

/**
 * A copy for code that reads optional fields which a scenario may never set. On its own
 * objects, the checker would report each of those as a misspelt name.
 */
const plain = <A>(value: A): A => JSON.parse(JSON.stringify(value));

const isBootstrapped = (log: string): boolean => log.includes("#");
const hasReplaced = ({ self }: Server, other: Server): boolean =>
  self.stored.cluster?.replaced?.[other.self.id] === other.self.data.directory;
const takesPart = ({ blank, excluded }: AdmissionState): boolean =>
  blank === null && excluded === null;

export type IdentityProtocol = Protocol<Server, Message, string, Fact, History>;

export function identityProtocol(scenario: Scenario, code: Code = rightCode): IdentityProtocol {
  const { disks, bootstrapMembers } = scenario;
  const names = Object.keys(disks);
  const isCounted = (id: string): boolean => scenario.counted?.includes(id) ?? false;

  const mayChange = (id: string): boolean => id in scenario.mistakes || names.some(isCopy);
  /** Forgets what cannot matter within the scenario, which saves states. */
  const abstracted = (self: AdmissionState): AdmissionState => {
    if (isCounted(self.id) || names.some(isCopy)) return self;
    const { witnessed, ...stored } = self.stored;
    const peers = Object.entries(stored.peers).filter(([id]) => mayChange(id));
    return { ...self, stored: { ...stored, peers: Object.fromEntries(peers) }, witnesses: {} };
  };

  const boot = (id: string, disk: Disk, runs: number) => {
    const { directory, writes, earlier, stored, joins, ghostLog } = disk;
    const self = code.started({
      ...{ id: nameOf(id), stored, isAlone: false },
      data: { directory, run: `${id}#${runs}`, found: writes, writes, earlier },
      bootstrapMembers: joins ? [] : bootstrapMembers,
      bootstrapHash: joins ? "" : bootstrapMembers.join(),
    });
    const configuration = { voters: bootstrapMembers, outgoingVoters: [], learners: [] };
    return { self: abstracted({ ...self, configuration }), joins, ghostLog, runs, admitted: {} };
  };
  const messageOf = ({ self, ghostLog }: Server, to: string): Message => ({
    data: self.data,
    identity: code.introduction(self, to, bootstrapMembers.includes(to) ? "voter" : "learner"),
    ghostLog,
  });
  const admitsUnlessReplaced = (one: Server, other: Server): boolean =>
    hasReplaced(one, other) ||
    hasReplaced(other, one) ||
    code.meet(one.self, { id: other.self.id, ...messageOf(other, one.self.id) }).refusal === null;

  const suffer = (id: string, server: Server, mistake: Mistake): Server => {
    const { self, joins, ghostLog, spare, runs } = server;
    const { directory, run, found, writes } = self.data;
    // Where no write is counted, the lineage tells nothing, and would only multiply the states.
    const isTraced = isCounted(id) || mistake === "crash" || names.some(isCopy);
    const earlier = [...(self.data.earlier ?? []), ...(isTraced ? [{ run, found }] : [])];
    const disk = { directory, writes, earlier, stored: self.stored, joins, ghostLog };
    if (mistake === "copy") return { ...server, spare: disk, ghostSpareIsHealthy: false };
    if (mistake === "restart") return { ...server, ...boot(id, disk, runs + 1) };
    if (mistake === "crash") {
      const stored = { ...self.stored, peers: (disks[id] as Disk).stored.peers };
      return { ...server, ...boot(id, { ...disk, stored }, runs + 1), ghostHeard: {} };
    }
    const mounted =
      mistake === "remount"
        ? (spare as Disk)
        : mistake === "foreign"
          ? memberDisk("foreign", id, bootstrapMembers)
          : emptyDisk(`empty/${id}#${runs}`, mistake === "wipe-and-join");
    return {
      ...boot(id, mounted, runs + 1),
      spare: disk,
      ghostIsHealthy: mistake === "remount" && server.ghostSpareIsHealthy,
      ghostSpareIsHealthy: server.ghostIsHealthy,
      ghostHeard: {},
    };
  };

  const receive = (
    server: Server,
    id: string,
    message: Message,
  ): Reaction<Server, Message, Fact> => {
    const { next: met, refusal } = code.meet(server.self, { id, ...message });
    const self = abstracted(met);
    const { directory, run, writes } = message.data;
    // Raft's messages pass if both ends participate.
    const passes = refusal === null && takesPart(self) && message.identity.founding === undefined;
    if (!passes) return { next: { ...server, self } };
    const before = server.ghostHeard[directory];
    const heard = before && before.writes >= writes ? before : { run, writes };
    const next = {
      ...server,
      self,
      ghostLog: server.ghostLog ?? message.ghostLog ?? self.stored.cluster?.id ?? null,
      ghostHeard:
        isCounted(id) && writes > 2
          ? { ...server.ghostHeard, [directory]: heard }
          : server.ghostHeard,
      admitted: server.self.id === scenario.leader ? { ...server.admitted, [id]: directory } : {},
    };
    const mayVote = (writes > 1 || self.data.writes > 1) && isBootstrapped(next.ghostLog ?? "");
    const seen =
      mayVote && mayChange(id) ? [{ log: next.ghostLog as string, directory, heard: id }] : [];
    return { next, detail: "passes", seen };
  };

  /** As `AdmissionController.due`: without an id or a backup, it needs all members. */
  const recordOf = ({ self, admitted }: Server) => {
    const { cluster, backup } = self.stored;
    const all = { ...admitted, [self.id]: self.data.directory };
    if (!cluster && !backup && names.some((id) => !all[id])) return null;
    const unbound = Object.entries(all).filter(([id]) => !cluster?.incarnations[id]);
    const id = cluster?.id ?? self.data.run;
    return unbound.length === 0 ? null : { id, incarnations: Object.fromEntries(unbound) };
  };

  return {
    processes: Object.fromEntries(
      Object.entries(disks).map(([id, disk]) => {
        const ghosts = {
          ghostIsHealthy: !isCopy(id) && id !== scenario.behind,
          ghostSpareIsHealthy: false,
          ghostHeard: {},
        };
        return [id, { ...boot(id, disk, 0), spare: null, ...ghosts }];
      }),
    ),

    inputs: (id, server) => [
      ...names.filter((peer) => nameOf(peer) !== nameOf(id)).map((peer) => `tell ${peer}`),
      ...(!scenario.isIdle &&
      takesPart(server.self) &&
      server.ghostLog &&
      server.self.data.writes < 3
        ? ["write"]
        : []),
      ...(id === scenario.leader && takesPart(server.self) && recordOf(server) ? ["record"] : []),
      ...(scenario.mistakes[id] ?? []).filter(
        (it) =>
          server.runs < scenario.restarts &&
          (it === "remount" ? server.spare !== null : it !== "copy" || server.spare === null),
      ),
    ],

    step(id, server, event) {
      if (event.kind === "message") return receive(server, nameOf(event.from), event.message);
      const { self, ghostLog } = server;
      const [input, to] = event.input.split(" ") as [string, string];
      if (input === "tell") {
        return { next: server, sent: [{ to, message: messageOf(server, nameOf(to)) }] };
      }
      if (input === "write") {
        const showsTerm = !scenario.hidesTerms && isBootstrapped(ghostLog as string);
        const isFirst = showsTerm && self.data.writes === 1;
        const data = { ...self.data, writes: self.data.writes + Number(isCounted(id) || isFirst) };
        const seen = [{ log: ghostLog as string, directory: data.directory }];
        // Of two copies, the one that is written to is the server from then on.
        const ghostSpareIsHealthy =
          server.ghostSpareIsHealthy && server.spare?.directory !== data.directory;
        return { next: { ...server, self: { ...self, data }, ghostSpareIsHealthy }, seen };
      }
      if (input !== "record") return { next: suffer(id, server, input as Mistake) };
      const record = { ...(recordOf(server) as NonNullable<ReturnType<typeof recordOf>>) };
      const seen = Object.keys(record.incarnations)
        .toSorted()
        .map((binds) => ({ binds }));
      return {
        next: { ...server, self: code.afterRecord(self, { ...record, isLogged: true }) },
        seen,
      };
    },

    history: {
      initial: { writers: {}, voters: {}, bound: [] },
      after(history, fact, by) {
        const { bound } = history;
        if ("binds" in fact) {
          if (bound.includes(fact.binds)) return null;
          return { ...history, bound: [...bound, fact.binds].sort() };
        }
        const [kind, id] = fact.heard
          ? (["voters", fact.heard] as const)
          : (["writers", by] as const);
        const known = history[kind][fact.log];
        const directories = [...new Set([...(known?.[id] ?? []), fact.directory])].sort();
        const logs = { ...history[kind], [fact.log]: { ...known, [id]: directories } };
        return { ...history, [kind]: logs };
      },
    },

    always: {
      "histories never mix": {
        over: "step",
        holds: ({ detail, event, next }) =>
          detail !== "passes" ||
          event.kind !== "message" ||
          [null, next.ghostLog].includes(event.message.ghostLog),
      },
      "one bootstrap at most gets a majority": {
        over: "history",
        holds: ({ writers }) =>
          Object.entries(writers).filter(
            ([log, by]) =>
              isBootstrapped(log) && Object.keys(by).length * 2 > bootstrapMembers.length,
          ).length <= 1,
      },
      "a bootstrap member writes to a log with one directory only": {
        over: "history",
        holds: ({ writers, voters }) =>
          Object.entries({ ...writers, ...votersOf(writers, voters) }).every(([log, by]) =>
            bootstrapMembers.every((id) =>
              (by[id] ?? []).every((it, _, all) => isFirst(log, id, it, all)),
            ),
          ),
      },
      "an old copy that has not run on stays out once it has met a peer that knows": {
        over: "step",
        holds: ({ before: { self }, event, next }) => {
          if (event.kind !== "message" || isCopy(event.from) || self.data.writes > 2) return true;
          const { seen } = plain(event.message.identity);
          const knows = seen?.directory === self.data.directory && seen.writes > 2;
          return !knows || next.self.excluded !== null;
        },
      },
      "nobody hears an old copy of what it has heard": {
        over: "step",
        holds: ({ detail, event, before }) => {
          if (detail !== "passes" || event.kind !== "message") return true;
          const { directory, run, found } = event.message.data;
          const heard = before.ghostHeard[directory];
          return heard === undefined || heard.run === run || found >= heard.writes;
        },
      },
      "a directory with data that was excluded stays so": {
        over: "step",
        holds: ({ before: { self }, event, next }) =>
          self.excluded === null ||
          self.data.writes === 1 ||
          self.id === scenario.behind ||
          (event.kind === "input" && event.input !== "restart") ||
          next.self.excluded !== null,
      },
      "a healthy member is never excluded": {
        over: "process",
        holds: (it) => !it.ghostIsHealthy || it.ghostLog === null || it.self.excluded === null,
      },
      "healthy members admit each other": {
        over: "pair",
        holds: (one, other) =>
          !(one.ghostIsHealthy && other.ghostIsHealthy) ||
          one.ghostLog === null ||
          one.ghostLog !== other.ghostLog ||
          admitsUnlessReplaced(plain(one), plain(other)),
      },
    },
  };

  /** Before the first term that a peer knows of, a founder may write alone and lose that disk. */
  function votersOf(writers: Directories, voters: Directories): Directories {
    const logs = Object.keys(writers).filter(isBootstrapped);
    return { ...Object.fromEntries(logs.map((log) => [log, {}])), ...voters };
  }

  /** Whether `directory` is the only one with which `id` has ever had a part of `log`. */
  function isFirst(log: string, id: string, directory: string, all: readonly string[]): boolean {
    const first = disks[id];
    return all.length === 1 && (first?.ghostLog !== log || first.directory === directory);
  }
}
