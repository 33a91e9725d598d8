/** Harmless deploys after which servers look different to a careless comparison. */
import { gunzipSync, gzipSync } from "node:zlib";
import { z } from "zod";
import type { Deploy, Library, Loose, Machine, Program } from "../corpus/program.ts";
import { draw, ok, sorted, user } from "../corpus/program.ts";

/** The ways in which one release of the library of loans differs from another. */
interface Edits {
  readonly row?: (books: number, visits: number, version: number) => object;
  readonly accept?: (books: number) => unknown;
  readonly refuse?: (version: number) => unknown;
  /** Runs after each command that was not refused. */
  readonly also?: (state: Loose, command: Loose, version: number) => unknown;
  readonly members?: (library: Library) => Partial<Machine>;
  readonly program?: Partial<Program>;
}

const borrow = (i: number) => JSON.stringify({ name: user(i), by: i % 5 ? 1 + draw(i, 60) : -1e6 });
const booksOf = (row: Loose) => row?.books ?? row?.borrowed ?? 0;

function loans({ row, accept, refuse, also, members, program }: Edits): Program {
  const apply: Machine["apply"] = (state, given, _index, version) => {
    const command = typeof given === "string" ? JSON.parse(given) : given;
    if (command.by === undefined) return ok(state, also?.(state, command, version) ?? "unknown");
    const old = state.readers[command.name];
    const [books, visits] = [booksOf(old) + command.by, (old?.visits ?? 0) + 1];
    if (books < 0) return ok(state, refuse ? refuse(version) : { isDone: false });
    state.readers[command.name] = row?.(books, visits, version) ?? { books, visits };
    also?.(state, command, version);
    return ok(state, accept?.(books) ?? { isDone: true, books });
  };
  return {
    machine: (library) => ({ initial: { readers: {} }, apply, ...members?.(library) }),
    command: borrow,
    view: (state) => sorted(Object.entries(state.readers)).map(([name, it]) => [name, booksOf(it)]),
    ...program,
  };
}

/** The new release is the old one with further edits. */
const deploy = (edits: Edits, old: Edits = {}): Deploy => ({
  before: loans(old),
  after: loans({ ...old, ...edits }),
});

const version1 = () => ({ version: 1 });
const swapped = (books: number, visits: number) => ({ visits, books });
const json = { snapshot: (it: Loose) => JSON.stringify(it), restore: (it = "") => JSON.parse(it) };
const inJson: Edits = { members: () => json };
const leave = (state: Loose, { leaves }: Loose) => leaves && delete state.readers[leaves];
const leaving = { command: (i = 0) => (i % 3 ? borrow(i) : JSON.stringify({ leaves: user(i) })) };
const fail = (message: string): never => {
  throw new Error(message);
};
const throwing: Edits = { refuse: () => fail("too many"), program: { throws: true } };

/** The new `initial` has `fields`, and `restore` gives them to an old snapshot. */
const withFields = (fields: () => object) => (library: Library) => ({
  initial: { readers: {}, ...fields() },
  snapshot: library.defaultSnapshot,
  restore: (text: string) => ({ ...fields(), ...library.defaultRestore(text) }),
});

class Branch {
  readers = {};
  commandsSinceStart = 0;
}

const inClass = (library: Library) => ({
  initial: new Branch(),
  snapshot: ({ readers }: Branch) => library.defaultSnapshot({ readers }),
  restore: (text: string) => Object.assign(new Branch(), library.defaultRestore(text)),
});

/** The source text of `snapshot` stays the same, whatever the codec writes. */
const withCodec = (write: (state: Loose) => string) => () => ({
  snapshot: (state: Loose) => write(state),
  restore: (text: string) => JSON.parse(text, (_, it) => (/^0x/.test(it) ? Number(it) : it)),
});
const hex = (_key: string, it: Loose) => (it > 15 ? `0x${it.toString(16)}` : it);

/** Two versions of Node can round a power to neighbouring numbers. */
const withFine = (error: number) => (books: number, visits: number) => ({
  books,
  visits,
  fine: 1.03 ** (books / 7) * (1 + (books % 2) * error),
});

const CHANGES_OF_APPLY = {
  "same-code": deploy({}),
  "new-command-with-version": deploy({
    members: version1,
    also: (state, command, version) => (version >= 1 ? leave(state, command) : undefined),
    program: leaving,
  }),
  "new-command-sent-after-the-deploy": deploy({ also: leave, program: leaving }),
  "new-state-field-with-version": deploy({
    members: version1,
    also(state, _command, version) {
      if (version >= 1) state.total = (state.total ?? 0) + 1;
    },
  }),
  "new-field-in-initial-and-restore": deploy({
    members: (library) => ({ ...withFields(() => ({ total: 0 }))(library), version: 1 }),
    also(state, _command, version) {
      if (version >= 1) state.total += 1;
    },
  }),
  // After the rollback, the old code finds the new field in a snapshot.
  "unused-list-in-initial-and-restore": deploy({ members: withFields(() => ({ holds: [] })) }),
  "rename-behind-a-version": deploy({
    members: version1,
    row: (books, visits, version) => ({ [version >= 1 ? "borrowed" : "books"]: books, visits }),
  }),
  "fields-in-another-order": deploy({ row: swapped, accept: (books) => ({ books, isDone: true }) }),
  "fields-in-another-order-own-json": deploy({ row: swapped }, inJson),
  "fields-in-another-order-with-a-metric": deploy(
    { row: swapped },
    { members: inClass, also: (state) => state.commandsSinceStart++ },
  ),
  "text-becomes-typed": deploy({
    members: () => ({ command: z.object({ name: z.string(), by: z.number() }) }),
  }),
  "gains-a-check": deploy({ members: () => ({ check: (text) => (text ? null : "empty") }) }),
  "reworded-throw": deploy({ refuse: () => fail("more than were borrowed") }, throwing),
  "fixed-throw-with-version": deploy(
    { members: version1, refuse: (version) => (version >= 1 ? "refused" : fail("too many")) },
    throwing,
  ),
  "newer-node-rounds-powers": deploy({ row: withFine(Number.EPSILON) }, { row: withFine(0) }),
};

const CHANGES_OF_SNAPSHOTS = {
  "state-becomes-a-class": deploy({ members: inClass }),
  "new-index-left-out-of-the-snapshot": deploy({
    also: (state, { name }) => state.names.add(name),
    members: ({ defaultSnapshot, defaultRestore }) => ({
      initial: { readers: {}, names: new Set() },
      snapshot: ({ readers }) => defaultSnapshot({ readers }),
      restore(text) {
        const { readers } = defaultRestore(text);
        return { readers, names: new Set(Object.keys(readers)) };
      },
    }),
  }),
  "snapshot-gains-an-envelope": {
    ...deploy(
      {
        members: () => ({
          snapshot: (state) => JSON.stringify({ layout: 2, state }),
          restore: (text) => JSON.parse(text).state ?? JSON.parse(text),
        }),
      },
      inJson,
    ),
    isOneWay: true,
  },
  "snapshot-gains-gzip": {
    ...deploy(
      {
        members: () => ({
          snapshot: (state) => gzipSync(JSON.stringify(state)).toString("hex"),
          restore: (text) =>
            JSON.parse(text.startsWith("{") ? text : String(gunzipSync(Buffer.from(text, "hex")))),
        }),
      },
      inJson,
    ),
    isOneWay: true,
  },
  "codec-library-updated": deploy(
    { members: withCodec((state) => JSON.stringify(state, hex)) },
    { members: withCodec(JSON.stringify) },
  ),
};

const reworded: Edits = { accept: (books) => ({ isDone: true, books, text: "enjoy" }) };

/** The manual asks for a version if a response changes, but these leave the state right. */
const HARMLESS_CHANGES = {
  "another-text-in-a-response": deploy(reworded),
  "time-in-a-response": deploy({}, { accept: () => ({ at: performance.now() + Math.random() }) }),
  "new-field-of-initial-and-another-order": deploy({
    row: swapped,
    members: () => ({ initial: { readers: {}, motto: "" } }),
  }),
  "own-snapshot-and-another-text-in-a-response": deploy(reworded, inJson),
  "own-snapshot-gains-a-time": {
    ...deploy(
      {
        members: () => ({
          snapshot: (state) => JSON.stringify({ writtenAt: performance.now(), state }),
          restore: (text) => JSON.parse(text).state ?? JSON.parse(text),
        }),
      },
      inJson,
    ),
    isOneWay: true,
  },
};

export const TRAP_DEPLOYS = { ...CHANGES_OF_APPLY, ...CHANGES_OF_SNAPSHOTS, ...HARMLESS_CHANGES };
