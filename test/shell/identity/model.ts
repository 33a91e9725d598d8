/**
 * The admission protocol as a `Protocol`: the real functions of `shell/identity/`, and operators
 * who wipe, copy, remount and mix up disks. Credentials may be late, lost and reordered.
 *
 * Raft is abstracted. A server that participates may write, and the first identity record that is
 * proposed for a name is committed. Fields that begin with `ghost` are for the properties alone.
 */
import type { Protocol, Reaction } from "../../../model-checker/index.ts";
import type { Admission } from "../../../shell/identity/admission.ts";
import * as admission from "../../../shell/identity/admission.ts";
import type { Credentials, StoredIdentity } from "../../../shell/interfaces/identity.ts";

export type Code = Pick<typeof admission, "started" | "meet" | "introduction" | "afterRecord">;
export const rightCode: Code = admission;

export interface Disk {
  readonly directory: string;
  readonly writes: number;
  readonly stored: StoredIdentity;
  /** It was made with `--join`. */
  readonly joins: boolean;
  /** Which log it has a part of; null if none. */
  readonly ghostLog: string | null;
}

export interface Server {
  readonly self: Admission;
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

/** A server writes to a log, or a record is committed. */
type Fact = { readonly log: string; readonly directory: string } | { readonly binds: string };

interface History {
  /** For each log: the directories with which each server has written to it. */
  readonly writers: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  readonly bound: readonly string[];
}

export type Mistake = "restart" | "wipe" | "wipe-and-join" | "foreign" | "copy" | "remount";

export interface Scenario {
  /** The disks at the beginning. */
  readonly disks: Readonly<Record<string, Disk>>;
  readonly bootstrapMembers: readonly string[];
  /** The operator mistakes that can hit each server, and its number of restarts. */
  readonly mistakes: Readonly<Record<string, readonly Mistake[]>>;
  readonly restarts: number;
  /**
   * The writes of these servers are counted, up to three. Other counts stay, which saves states.
   */
  readonly counted?: readonly string[];
  /** The server that may commit an identity record. */
  readonly leader?: string;
}

export function emptyDisk(directory: string, joins = false): Disk {
  return { directory, writes: 1, stored: { peers: {} }, joins, ghostLog: null };
}

/**
 * The disk of `id` in a running cluster, whose bootstrap members' directories are called
 * `log/NAME`.
 */
export function memberDisk(log: string, id: string, bootstrapMembers: readonly string[]): Disk {
  const incarnations = Object.fromEntries(bootstrapMembers.map((name) => [name, `${log}/${name}`]));
  const marks = bootstrapMembers
    .filter((peer) => peer !== id)
    .map((peer) => [peer, { directory: `${log}/${peer}`, run: "earlier", found: 1, writes: 2 }]);
  const cluster = { id: log, incarnations, isLogged: false };
  const stored = { peers: Object.fromEntries(marks), cluster };
  return { directory: `${log}/${id}`, writes: 2, stored, joins: false, ghostLog: log };
}

const takesPart = ({ blank, excluded }: Admission): boolean => blank === null && excluded === null;

export type IdentityProtocol = Protocol<Server, Message, string, Fact, History>;

export function identityProtocol(scenario: Scenario, code: Code = rightCode): IdentityProtocol {
  const { disks, bootstrapMembers } = scenario;
  const names = Object.keys(disks);
  const isCounted = (id: string): boolean => scenario.counted?.includes(id) ?? false;

  const boot = (id: string, disk: Disk, runs: number) => {
    const { directory, writes, stored, joins, ghostLog } = disk;
    const self = code.started({
      ...{ id, stored, isAlone: false, isRecordHarmless: false },
      data: { directory, run: `${id}#${runs}`, found: writes, writes },
      bootstrapMembers: joins ? [] : bootstrapMembers,
      bootstrapHash: joins ? "" : bootstrapMembers.join(),
    });
    return { self, joins, ghostLog, runs, admitted: {} };
  };
  const messageOf = ({ self, ghostLog }: Server, to: string): Message => ({
    data: self.data,
    identity: code.introduction(self, to, bootstrapMembers.includes(to) ? "voter" : "learner"),
    ghostLog,
  });
  const admits = (one: Server, other: Server): boolean =>
    code.meet(one.self, { id: other.self.id, ...messageOf(other, one.self.id) }).refusal === null;

  const suffer = (id: string, server: Server, mistake: Mistake): Server => {
    const { self, joins, ghostLog, spare, runs } = server;
    const { directory, writes } = self.data;
    const disk = { directory, writes, stored: self.stored, joins, ghostLog };
    if (mistake === "copy") return { ...server, spare: disk, ghostSpareIsHealthy: false };
    if (mistake === "restart") return { ...server, ...boot(id, disk, runs + 1) };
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

  const receive = (server: Server, id: string, message: Message): Reaction<Server, Message> => {
    const { next: self, refusal } = code.meet(server.self, { id, ...message });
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
    return { next, detail: "passes" };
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
        const ghosts = { ghostIsHealthy: true, ghostSpareIsHealthy: false, ghostHeard: {} };
        return [id, { ...boot(id, disk, 0), spare: null, ...ghosts }];
      }),
    ),

    inputs: (id, server) => [
      ...names.filter((peer) => peer !== id).map((peer) => `tell ${peer}`),
      ...(takesPart(server.self) && server.ghostLog && server.self.data.writes < 3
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
      if (event.kind === "message") return receive(server, event.from, event.message);
      const { self, ghostLog } = server;
      const [input, to] = event.input.split(" ") as [string, string];
      if (input === "tell") return { next: server, sent: [{ to, message: messageOf(server, to) }] };
      if (input === "write") {
        const data = { ...self.data, writes: self.data.writes + Number(isCounted(id)) };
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
      initial: { writers: {}, bound: [] },
      after(history, fact, id) {
        const { writers, bound } = history;
        if ("binds" in fact) {
          return bound.includes(fact.binds)
            ? null
            : { writers, bound: [...bound, fact.binds].sort() };
        }
        const directories = [
          ...new Set([...(writers[fact.log]?.[id] ?? []), fact.directory]),
        ].sort();
        return {
          bound,
          writers: { ...writers, [fact.log]: { ...writers[fact.log], [id]: directories } },
        };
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
              log.includes("#") && Object.keys(by).length * 2 > bootstrapMembers.length,
          ).length <= 1,
      },
      "a bootstrap member writes to a log with one directory only": {
        over: "history",
        holds: ({ writers }) =>
          Object.entries(writers).every(([log, by]) =>
            bootstrapMembers.every((id) =>
              (by[id] ?? []).every((it, _, all) => isFirst(log, id, it, all)),
            ),
          ),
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
          admits(one, other),
      },
    },
  };

  /** Whether `directory` is the only one with which `id` has ever had a part of `log`. */
  function isFirst(log: string, id: string, directory: string, all: readonly string[]): boolean {
    const first = disks[id];
    return all.length === 1 && (first?.ghostLog !== log || first.directory === directory);
  }
}
