/** `checkDeterminism` finds machines whose replicas would diverge, and says where. */
import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { checkDeterminism, type StateMachine, withSessions } from "../../state-machine/index.ts";
import { counter } from "./counter.ts";
import { sessionCommands } from "./session-commands.ts";

const commands = ["a", "b", "c", "a"];

/** Its snapshot in parts lacks an item. */
const partial: StateMachine<readonly string[], number> = {
  initial: [],
  apply: (state, command) => ({ state: [...state, command], response: state.length }),
  snapshot: (state) => JSON.stringify(state),
  snapshotParts: (state) => [
    "[",
    state
      .slice(1)
      .map((it) => JSON.stringify(it))
      .join(","),
    "]",
  ],
  restore: (text) => JSON.parse(text),
};

/** Its snapshot in parts has what was added after it began. */
function late(): StateMachine<number, number> {
  let latest = 0;
  return {
    initial: 0,
    apply: (state) => {
      latest = state + 1;
      return { state: latest, response: latest };
    },
    snapshot: (state) => `n ${state}`,
    snapshotParts: function* () {
      yield "n ";
      yield String(latest);
    },
    restore: (text) => Number(text.slice(2)),
  };
}

/** A list that grows; its snapshot and everything else as it should be. */
const list: StateMachine<readonly string[], number> = {
  initial: [],
  apply: (state, command) => ({ state: [...state, command], response: state.length }),
  snapshot: (state) => JSON.stringify(state),
  restore: (text) => JSON.parse(text),
};

/** Has a memory beside the state, as a clock or a random generator is. */
function clocked(): typeof list {
  let ticks = 0;
  return {
    ...list,
    apply: (...given) => ({ ...list.apply(...given), response: ticks++ }),
  };
}

/** A machine whose dependence on the clock shows only in its state. */
function clockedState(): typeof list {
  let ticks = 0;
  return { ...list, apply: (state) => ({ state: [...state, `${ticks++}`], response: 0 }) };
}

/** Changes the state that it is given. */
const mutating: StateMachine<string[], number> = {
  initial: [],
  apply: (state, command) => {
    state.push(command);
    return { state, response: state.length };
  },
  snapshot: (state) => JSON.stringify(state),
  restore: (text) => JSON.parse(text),
};

/** Changes a part of the old state that no snapshot shows, and answers by it. */
function hiddenMutation(): StateMachine<{ all: readonly string[]; seen: Set<string> }, boolean> {
  const fresh = (all: readonly string[]) => ({ all, seen: new Set(all) });
  return {
    get initial() {
      return fresh([]);
    },
    apply: ({ all, seen }, command) => {
      const response = seen.has(command);
      seen.add(command);
      return { state: { all: [...all, command], seen }, response };
    },
    snapshot: ({ all }) => JSON.stringify(all),
    restore: (text) => fresh(JSON.parse(text)),
  };
}

interface Box {
  n: number;
}

/** Changes the state before the one that it is given. */
const lateMutation: StateMachine<{ readonly own: Box; readonly previous: Box }, null> = {
  get initial() {
    return { own: { n: 0 }, previous: { n: 0 } };
  },
  apply: ({ own, previous }) => {
    previous.n = -1;
    return { state: { own: { n: own.n + 1 }, previous: own }, response: null };
  },
  snapshot: ({ own }) => String(own.n),
  restore: (text) => ({ own: { n: Number(text) }, previous: { n: 0 } }),
};

/** Leaves its last command out of the snapshot, and answers by it. */
const forgetful: StateMachine<{ readonly count: number; readonly last: string }, boolean> = {
  initial: { count: 0, last: "" },
  apply: ({ count, last }, command) => {
    return { state: { count: count + 1, last: command }, response: last === "b" };
  },
  snapshot: ({ count }) => String(count),
  restore: (text) => ({ count: Number(text), last: "" }),
};

/** Answers with the first key that was added; its snapshot sorts the keys. */
const ordered: StateMachine<ReadonlyMap<string, number>, string> = {
  initial: new Map([["z", 0]]),
  apply: (state, command) => {
    const next = new Map(state).set(command, state.size);
    return { state: next, response: [...next.keys()].join("") };
  },
  snapshot: (state) => JSON.stringify([...state].sort(([a], [b]) => (a < b ? -1 : 1))),
  restore: (text) => new Map(JSON.parse(text)),
};

function checking<S, R>(machine: StateMachine<S, R>): () => string | null {
  return () => checkDeterminism(machine, commands);
}

describe("a machine is refused", () => {
  it.each<readonly [string, () => string | null, string]>([
    [
      "that reads a clock",
      checking(clocked()),
      'command 0 "a": another response in a second run: was 0, is 4',
    ],
    [
      "that keeps the clock's time",
      checking(clockedState()),
      'command 0 "a": another snapshot after it in a second run: was ["0"], is ["4"]',
    ],
    [
      "that changes the old state",
      checking(mutating),
      'command 0 "a": `apply` changed the state that it was given, from [] to ["a"]. Return a new',
    ],
    [
      "that changes the old state where the snapshot does not show it",
      checking(hiddenMutation()),
      'command 0 "a": the state before it changed when the run went on; the response: was false, is true',
    ],
    [
      "whose snapshot is another in parts",
      checking(partial),
      'command 1 "b": the snapshot before it, in parts of which some came later: whole ["a"], in parts []',
    ],
    [
      "whose snapshot in parts is of a later state",
      checking(late()),
      'command 0 "a": the snapshot before it, in parts of which some came later: whole n 0, in parts n 1',
    ],
    [
      "that changes an older state",
      checking(lateMutation),
      'command 0 "a": the state before it changed when the run went on; its snapshot: was 0, is -1',
    ],
    [
      "that forgets a field in its snapshot",
      checking(forgetful),
      'command 2 "c": another response, restored from the snapshot after 2 commands: was true, is false',
    ],
    [
      "whose response depends on the order of a Map",
      checking(ordered),
      'command 1 "b": another response, restored from the snapshot after 1 commands: was "zab", is "azb"',
    ],
    [
      "whose snapshot sorts the state in place",
      checking({
        initial: [] as string[],
        apply: (state, command) => ({ state: [command, ...state], response: state[0] }),
        snapshot: (state) => JSON.stringify(state.sort()),
        restore: (text) => JSON.parse(text),
      }),
      'command 2 "c": another response without snapshots before it, so `snapshot` changes the state',
    ],
    [
      "that restores another state",
      checking({ ...list, restore: () => ["x"] }),
      'restored from the snapshot after 0 commands: another snapshot at once: was [], is ["x"]',
    ],
    [
      "that ends elsewhere",
      checking({
        ...forgetful,
        apply: ({ count, last }) => {
          return { state: { count: count + (last === "" ? 1 : 2), last: "x" }, response: true };
        },
      } satisfies typeof forgetful),
      "restored from the snapshot after 1 commands: another snapshot at the end: was 7, is 6",
    ],
    [
      "that cannot apply",
      checking({ ...list, apply: () => JSON.parse("{") }),
      'command 0 "a": `apply` throws SyntaxError',
    ],
    [
      "that cannot restore",
      checking({ ...list, restore: () => JSON.parse("{") }),
      "the snapshot after 0 commands: `restore` throws SyntaxError",
    ],
    [
      "that cannot be a snapshot",
      checking({ ...list, snapshot: () => JSON.parse("{") }),
      "the snapshot of the initial state: `snapshot` throws SyntaxError",
    ],
    [
      "whose snapshot cannot be bytes",
      checking({ ...list, snapshot: (state) => `${state.length}\ud800` }),
      'the snapshot of the initial state has a lone surrogate: "0\\ud800"',
    ],
  ])("checkDeterminism refuses a machine %s", (_, check, difference) => {
    expect(check()).toContain(difference);
  });

  it("checkDeterminism refuses a machine whose initial state is changed by a run", () => {
    const initial = { n: 0 };
    const machine: StateMachine<{ n: number }, number> = {
      initial,
      apply: ({ n }, command) => {
        if (command === "c") initial.n = 9;
        return { state: { n: n + 1 }, response: 0 };
      },
      snapshot: ({ n }) => String(n),
      restore: (text) => ({ n: Number(text) }),
    };
    expect(checkDeterminism(machine, commands)).toBe(
      "the initial state has another snapshot after a run: was 0, is 9",
    );
  });
});

class Seats {
  free = 3;
  readonly #names = new Set<string>();

  take(name: string): number {
    this.#names.add(name);
    return --this.free;
  }

  toText(): string {
    return JSON.stringify([this.free, ...this.#names]);
  }

  static of(text: string): Seats {
    const [free, ...names] = JSON.parse(text);
    const seats = new Seats();
    for (const name of names) seats.take(name);
    seats.free = free;
    return seats;
  }
}

describe("checkDeterminism names the function that is wrong, and says what to do", () => {
  const { apply, snapshot } = list;
  const wrong: Record<string, [object, string]> = {
    "an asynchronous apply": [
      { apply: async (...given: Parameters<typeof apply>) => apply(...given) },
      "`apply` is async. Return { state, response }",
    ],
    "an apply that fails later": [
      { apply: () => Promise.reject(new Error("late")) },
      "`apply` returned a promise",
    ],
    "an apply that returns nothing": [{ apply: () => {} }, "`apply` returned undefined"],
    "an apply that returns only the state": [
      { initial: { n: 0 }, apply: () => ({ n: 1 }) },
      "`apply` returned only { n }. Return { state, response }",
    ],
    "an apply that returns a state with a state in it": [
      { initial: { state: "open", n: 0 }, apply: () => ({ state: "open", n: 1 }) },
      "`apply` returned only { state, n }",
    ],
    "an apply that returns a list": [{ apply: () => ["a", 1] }, "`apply` returned a list"],
    "an answer that comes later": [
      { apply: (state: string[]) => ({ state, response: Promise.resolve(1) }) },
      "`apply` returned a promise as response",
    ],
    "an answer that contains itself": [
      {
        apply: (state: string[]) => {
          const response = { around: {} };
          response.around = response;
          return { state, response };
        },
      },
      "`apply` returned a response that contains itself",
    ],
    "an apply that refuses by an error": [
      {
        apply: () => {
          throw { code: "full" };
        },
      },
      '`apply` throws {"code":"full"}. To refuse a command, return a response',
    ],
    "a snapshot that is no text": [
      { snapshot: (state: unknown) => state },
      "`snapshot` returned a list. Return the whole state as text",
    ],
    "a snapshot that comes later": [
      { snapshot: async () => "" },
      "`snapshot` is async. Return the whole state as text",
    ],
    "a restore that returns nothing": [{ restore: () => {} }, "`restore` returned undefined"],
    "a restore that comes later": [
      { restore: () => Promise.resolve() },
      "`restore` returned a promise",
    ],
    "parts that are no text": [{ snapshotParts: () => [1] }, "`snapshotParts` returned a number"],
    "no snapshot": [{ snapshot: undefined }, "no function `snapshot`. It needs { initial, apply"],
    "a typed machine that is not made yet": [
      { command: {}, snapshot: undefined },
      "no function `snapshot`. `typedMachine` makes one of yours",
    ],
    "no initial state": [{ initial: undefined }, "`initial` is undefined"],
    "an initial state that is a function": [{ initial: () => [] }, "`initial` is a function"],
    "a date that becomes text": [
      { initial: { at: new Date(0) }, apply: (state: object) => ({ state, response: 0 }) },
      "`restore` gives another kind of state than `snapshot` got: a Date at .at is a string now",
    ],
    "a map that becomes an object": [
      { initial: new Map(), apply: (state: object) => ({ state, response: 0 }) },
      "a Map is a plain object now",
    ],
    "dates in a map": [
      {
        initial: new Map([["a", { at: new Date(0) }]]),
        apply: (state: object) => ({ state, response: 0 }),
        snapshot: (state: Map<string, unknown>) => JSON.stringify([...state]),
        restore: (text: string) => new Map(JSON.parse(text)),
      },
      'a Date at .get("a").at is a string now',
    ],
    "an object that loses its methods": [
      { initial: new Seats(), apply: (state: object) => ({ state, response: 0 }) },
      "a Seats is a plain object now",
    ],
    "a number that JSON does not know": [
      { initial: { least: Infinity }, apply: (state: object) => ({ state, response: 0 }) },
      "Infinity at .least is null now",
    ],
    "an object that changes itself": [
      {
        initial: new Seats(),
        apply: (state: Seats, name: string) => ({ response: state.take(name), state }),
        snapshot: (state: Seats) => state.toText(),
        restore: Seats.of,
      },
      'from [3] to [2,"a"]. Return a new state instead, such as { ...state, n: 1 }, or change a copy',
    ],
    "an apply that throws after a restart": [
      {
        initial: { all: [] },
        apply: ({ all }: { all: string[] }, command: string) => {
          return { state: { all: [...all, command] }, response: 0 };
        },
        snapshot: () => "{}",
      },
      'command 0 "a", restored from the snapshot after 0 commands: `apply` throws TypeError: all is',
    ],
  };

  it.each(Object.entries(wrong))("%s", (_, [change, expected]) => {
    const machine = { ...list, snapshot, ...change } as unknown as typeof list;
    expect(checkDeterminism(machine, commands)).toContain(expected);
  });

  it("and leaves the initial state as it was", () => {
    const initial = new Seats();
    const machine: StateMachine<Seats, number> = {
      initial,
      apply: (state, name) => ({ response: state.take(name), state }),
      snapshot: (state) => state.toText(),
      restore: Seats.of,
    };
    expect(checkDeterminism(machine, commands)).not.toBeNull();
    expect(initial.free).toBe(3);
  });

  it("of an option that does not exist", () => {
    expect(() => checkDeterminism(list, commands, { cut: [0] } as never)).toThrow(
      "checkDeterminism: there is no cut; there are cuts",
    );
  });
});

describe("a machine may use nothing that differs on each server", () => {
  const sources: Record<string, () => unknown> = {
    "Date.now()": () => Date.now(),
    "new Date()": () => new Date().getMinutes(),
    "Date()": () => Date(),
    "performance.now()": () => performance.now(),
    "process.hrtime()": () => process.hrtime(),
    "process.hrtime.bigint()": () => process.hrtime.bigint(),
    "process.memoryUsage()": () => process.memoryUsage(),
    "Math.random()": () => Math.random() < 0.001,
    "crypto.randomUUID()": () => crypto.randomUUID(),
    "crypto.getRandomValues()": () => crypto.getRandomValues(new Uint8Array(2)),
    "crypto.randomBytes()": () => randomBytes(2),
    "os.hostname()": () => hostname(),
    "setTimeout()": () => clearTimeout(setTimeout(() => {}, 0)),
  };

  it.each(Object.entries(sources))("%s", (name, use) => {
    // The answer does not show it.
    const apply: typeof list.apply = (...given) => {
      use();
      return list.apply(...given);
    };
    const fault = checkDeterminism({ ...list, apply }, ["a"]);
    expect(fault).toContain(`command 0 "a": \`apply\` uses ${name} at determinism.test.ts:`);
    expect(checkDeterminism({ ...list, restore: (text) => [use(), JSON.parse(text)][1] }, [])).toBe(
      fault?.replace(/.*apply/, "the snapshot after 0 commands: `restore"),
    );
  });

  it("but dates that are given, copies and messages for people", () => {
    const apply: typeof list.apply = (state, command, index) => {
      const at = new Date(index);
      const isKnown = at.constructor === Date && at instanceof Date && Date.UTC(1970, 0) === 0;
      console.log(`entry ${index}`, structuredClone(at));
      return { state: [...state, command, at.toISOString()], response: isKnown ? 1 : 0 };
    };
    const log = vi.spyOn(console, "log").mockImplementation(() => {});
    expect(checkDeterminism({ ...list, apply }, commands)).toBeNull();
    log.mockRestore();
    expect(list.apply([], "a", 1).response).toBe(0);
    expect(Date.now()).toBeGreaterThan(0);
  });
});

describe("machines that pass", () => {
  it("checkDeterminism accepts a pure machine", () => {
    expect(checkDeterminism(list, commands)).toBeNull();
    expect(checkDeterminism(list, [])).toBeNull();
    expect(checkDeterminism(counter, commands)).toBeNull();
  });

  it.each([
    [undefined],
    [-0],
    [3n],
    [null],
    [{ b: [1], a: "x" }],
    [new Map([[1, 2]])],
    [new Set([1])],
  ])("checkDeterminism accepts a machine that answers %o", (response) => {
    const machine = { ...list, apply: (state: readonly string[]) => ({ state, response }) };
    expect(checkDeterminism<readonly string[], unknown>(machine, commands)).toBeNull();
  });

  it("checkDeterminism accepts a machine with sessions, whatever the commands are", async () => {
    await fc.assert(
      fc.property(sessionCommands, fc.integer({ min: 1, max: 3 }), (drawn, maxSessions) => {
        expect(checkDeterminism(withSessions(counter, { maxSessions }), drawn)).toBeNull();
      }),
      { numRuns: 300 },
    );
  });
});

describe("responses differ", () => {
  it.each<readonly [unknown, unknown]>([
    [0, -0],
    [1, "1"],
    [1, 1n],
    [null, undefined],
    [
      [1, [2]],
      [1, 2],
    ],
    [{ a: 1 }, { a: 2 }],
    [new Map([[1, 2]]), new Map([[1, 3]])],
    [new Map([[1, 2]]), new Set([1])],
    ["[1]", [1]],
  ])("checkDeterminism tells the response %o from %o", (first, second) => {
    let isFirst = true;
    const apply = (state: readonly string[]) => {
      const response = isFirst ? first : second;
      isFirst = false;
      return { state, response };
    };
    const machine: StateMachine<readonly string[], unknown> = { ...list, apply };
    expect(checkDeterminism(machine, ["a"])).toContain("another response in a second run");
  });
});

describe("cuts", () => {
  it("checkDeterminism only restores snapshots at the cuts", () => {
    expect(checkDeterminism(forgetful, commands, { cuts: [0, 1, 3, 4] })).toBeNull();
    expect(checkDeterminism(forgetful, commands, { cuts: [4, 2] })).toContain("after 2 commands");
  });

  it.each([-1, 5, 0.5])("checkDeterminism refuses to cut a run of 4 commands after %d", (cut) => {
    const check = () => checkDeterminism(list, commands, { cuts: [cut] });
    expect(check).toThrow(`cuts: ${cut} is no whole number from 0 to 4`);
  });
});

it("tests a machine under each version up to its own", () => {
  const wrongUnder = (wrong: number, version: number): StateMachine<number, number> => ({
    version,
    initial: 0,
    apply: (state, _command, _index, inForce) => ({
      state,
      response: inForce === wrong ? Date.now() : 0,
    }),
    snapshot: String,
    restore: Number,
  });
  for (const wrong of [0, 1, 2]) {
    expect(checkDeterminism(wrongUnder(wrong, 2), ["a"])).toContain(`under version ${wrong}: `);
  }
  expect(checkDeterminism(wrongUnder(3, 2), ["a"])).toBeNull();
  expect(checkDeterminism(wrongUnder(20260101, 20260101), ["a"])).toContain("version 20260101");
});
