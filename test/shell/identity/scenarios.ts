/** The bounds within which the admission protocol is checked, and what each check must reach. */
import type { ProtocolBounds } from "../../../model-checker/index.ts";
import {
  type Code,
  type Disk,
  emptyDisk,
  type IdentityProtocol,
  identityProtocol,
  memberDisk,
  ranOn,
  type Scenario,
  type Server,
} from "./model.ts";

const bootstrapMembers = ["n1", "n2", "n3"];
const each = (disk: (id: string) => Disk) =>
  Object.fromEntries(bootstrapMembers.map((id) => [id, disk(id)]));
const blank = { bootstrapMembers, disks: each((id) => emptyDisk(`first/${id}`)) };
const running = { bootstrapMembers, disks: each((id) => memberDisk("real", id, bootstrapMembers)) };

const isExcluded = ({ self }: Server) => self.excluded !== null;
const hasId = ({ self }: Server) => self.stored.cluster !== undefined;

const isRebound = ({ self }: Server) =>
  self.blank === null && self.stored.cluster?.replaced?.[self.id] !== undefined;

/** The real cluster, and `copies` that ran on apart from it. Each side has made so many writes. */
function withStrays(members: string[], copies: string[], real: number, rehearsal: number) {
  const strays = ranOn("rehearsal", members, members, rehearsal);
  const disks = {
    ...ranOn("real", members, members, real),
    ...Object.fromEntries(copies.map((id) => [`${id}'`, strays[`${id}'`] as Disk])),
  };
  const witnesses = { "a real server restarts": (it: Server) => it.runs === 1 };
  const mistakes = { n2: ["restart"] } as const;
  return { bootstrapMembers: members, disks, mistakes, restarts: 1, messages: 1, witnesses };
}

interface Check extends Scenario {
  readonly messages: number;
  readonly witnesses: Readonly<Record<string, (server: Server) => boolean>>;
}

export const SCENARIOS = {
  "the coordinator changes disks during the bootstrap": {
    ...blank,
    mistakes: { n1: ["wipe", "remount"] },
    restarts: 2,
    messages: 1,
    witnesses: {
      "a promise is superseded": (it) => it.self.stored.superseded !== undefined,
      "the second disk bootstraps the cluster": (it) =>
        it.self.id === "n2" && it.ghostLog === "n1#1",
      "the second disk is excluded": isExcluded,
    },
  },
  "a bootstrap member changes disks during the bootstrap": {
    ...blank,
    mistakes: { n3: ["wipe", "wipe-and-join", "remount"] },
    restarts: 2,
    messages: 1,
    witnesses: {
      "the second disk is excluded": isExcluded,
      "the second disk takes the place of the first": isRebound,
      "a new binding is given up": ({ self }) =>
        Object.keys(self.stored.cluster?.replaced ?? { none: "" }).length === 0,
      "the first disk comes back as a member": (it) => it.runs === 2 && it.ghostLog !== null,
    },
  },
  "a majority runs on empty and foreign disks, and gets its own again": {
    ...running,
    mistakes: Object.fromEntries(
      ["n1", "n2"].map((id) => [id, ["wipe", "wipe-and-join", "foreign", "remount"] as const]),
    ),
    restarts: 2,
    messages: 1,
    witnesses: {
      "an empty disk is excluded": isExcluded,
      "a foreign disk runs": (it) => it.ghostLog === "foreign",
      "the own disk is back": (it) => it.runs === 2 && it.ghostIsHealthy,
    },
  },
  "a disk is rolled back": {
    ...running,
    counted: ["n3"],
    mistakes: { n3: ["copy", "remount", "restart"] },
    restarts: 2,
    messages: 1,
    witnesses: { "the old copy is excluded": isExcluded },
  },
  "a disk is rolled back, and the peer that knows crashes": {
    ...running,
    counted: ["n3"],
    mistakes: { n1: ["crash"], n3: ["copy", "remount"] },
    restarts: 1,
    messages: 1,
    witnesses: {
      "one peer excludes the old copy": (it) =>
        Object.keys(it.self.accusers).length === 1 && isExcluded(it),
    },
  },
  "one of two servers has a stray copy": withStrays(["n1", "n2"], ["n1"], 3, 4),
  "two of three have stray copies with more writes": withStrays(
    bootstrapMembers,
    ["n1", "n3"],
    3,
    4,
  ),
  "two of three have stray copies with fewer writes": withStrays(
    bootstrapMembers,
    ["n1", "n3"],
    4,
    3,
  ),
  "three of five have stray copies with as many writes": withStrays(
    [...bootstrapMembers, "n4", "n5"],
    ["n1", "n3", "n4"],
    3,
    3,
  ),
  "a server has been down since it and one other were copied": {
    bootstrapMembers,
    disks: {
      n1: memberDisk("real", "n1", bootstrapMembers),
      ...ranOn("real", ["n2", "n3"], bootstrapMembers, 3),
      ...ranOn("rehearsal", ["n1", "n3"], bootstrapMembers, 4),
    },
    behind: "n1",
    mistakes: { n1: ["restart"], n2: ["restart"] },
    restarts: 1,
    messages: 1,
    witnesses: {
      "it takes itself for an old copy": (it) => it.ghostLog === "real" && isExcluded(it),
      "it learns better": (it) => it.self.strays.length > 0 && !isExcluded(it),
    },
  },
  "a newcomer meets empty and foreign disks": {
    bootstrapMembers: ["n1", "n2"],
    disks: {
      n1: memberDisk("real", "n1", ["n1", "n2"]),
      n2: memberDisk("real", "n2", ["n1", "n2"]),
      n3: emptyDisk("first/n3", true),
    },
    leader: "n1",
    mistakes: { n2: ["wipe", "wipe-and-join", "remount"] },
    restarts: 2,
    messages: 1,
    witnesses: {
      "the newcomer learns that it is bound": ({ self }) =>
        self.id === "n3" && self.stored.cluster?.incarnations["n3"] !== undefined,
      "the own disk is back": (it) => it.runs === 2 && it.ghostIsHealthy,
    },
  },
  "an upgraded cluster gets its id, and a disk is lost": {
    bootstrapMembers,
    disks: each((id) => {
      const marks = bootstrapMembers
        .filter((it) => it !== id)
        .map((peer) => {
          return [peer, { directory: `real/${peer}`, run: "earlier", found: 1, writes: 1 }];
        });
      return {
        ...memberDisk("real", id, bootstrapMembers),
        stored: { peers: Object.fromEntries(marks) },
      };
    }),
    leader: "n1",
    mistakes: { n3: ["wipe", "wipe-and-join", "foreign", "remount"] },
    restarts: 2,
    messages: 1,
    witnesses: {
      "a follower learns the id": (it) => it.self.id === "n2" && hasId(it),
      "an empty disk is excluded": isExcluded,
    },
  },
  "servers are restored from two backups": {
    bootstrapMembers,
    disks: each((id) => {
      const backup = id === "n3" ? "tuesday" : "monday";
      // They have voted under 0.10.0. `admission-restores.release.test.ts` has the first start.
      const stored = { peers: {}, backup };
      return { ...emptyDisk(`restored/${id}`), writes: 2, stored, ghostLog: backup };
    }),
    leader: "n1",
    mistakes: { n2: ["restart"], n3: ["restart"] },
    restarts: 1,
    messages: 1,
    witnesses: { "a follower learns the id": (it) => it.self.id === "n2" && hasId(it) },
  },
} as const satisfies Record<string, Check>;

export function sorted<A>(value: A): A {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(sorted) as A;
  const fields = Object.entries(value).toSorted(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(fields.map(([key, it]) => [key, sorted(it)])) as A;
}

/** Spares the checker its test of other orders of keys, which takes most of its time here. */
function withSortedKeys({ processes, step, history, ...rest }: IdentityProtocol): IdentityProtocol {
  const { initial, after } = history as NonNullable<typeof history>;
  return {
    ...rest,
    processes: sorted(processes),
    step: (...given) => sorted(step(...given)),
    history: { initial: sorted(initial), after: (...given) => sorted(after(...given)) },
  };
}

/** For a scenario in which no server writes, so that the history stays empty. */
function withoutHistory({ history, always = {}, ...rest }: IdentityProtocol): IdentityProtocol {
  const kept = Object.entries(always).filter(([, { over }]) => over !== "history");
  return { ...rest, always: Object.fromEntries(kept) };
}

/** The arguments of `checkProtocol`. */
export function checkOf(check: Check, code?: Code): readonly [IdentityProtocol, ProtocolBounds] {
  const sometimes = Object.fromEntries(
    Object.entries(check.witnesses).map(
      ([name, holds]) => [name, { over: "process", holds }] as const,
    ),
  );
  const protocol = { ...withSortedKeys(identityProtocol(check, code)), sometimes };
  const mayWrite = !check.isIdle && Object.values(check.disks).some(({ writes }) => writes < 3);
  return [mayWrite ? protocol : withoutHistory(protocol), { messages: check.messages }];
}
