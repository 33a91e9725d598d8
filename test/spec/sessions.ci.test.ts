/** Exactly-once holds of the kernel's sessions, and is seen to break where they are broken. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Patch } from "../../model-checker/raft/catalog/bugs/bug.ts";
import { bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import { sessions } from "../../model-checker/raft/catalog/bugs/sessions.ts";
import { exactlyOnceViolation } from "../../spec/index.ts";
import { openSession, sessionCommand, withSessions } from "../../state-machine/index.ts";
import { sessionCommands } from "../state-machine/session-commands.ts";
import { agreesWithOracle } from "../state-machine/session-oracle.ts";
import { runDetailsOf } from "../tools/run-details.ts";

const RUNS = 1000;

/** Sessions that apply each command once, but otherwise do not do what they promise. */
const misbehaviours: readonly (Patch & { readonly about: string })[] = [
  {
    name: "newest-session-expires",
    about: "the session used last expires first",
    find: `withoutSession(table, table.oldest);`,
    replace: `withoutSession(table, table.newest);`,
  },
  {
    name: "sessions-expire-by-age",
    about: "sessions expire in the order in which they were opened",
    find: `  const { size, oldest, newest, byClient } = unlinked(table, client);`,
    replace: `  const old = valueAt(table.byClient, client);
  if (old !== undefined) {
    return { ...table, byClient: withValue(table.byClient, client, { ...old, ...session }) };
  }
  const { size, oldest, newest, byClient } = table;`,
  },
  {
    name: "numbers-without-gaps",
    about: "a number may not be skipped",
    find: `  if (sequence < session.sequence) {`,
    replace: `  if (sequence < session.sequence || sequence > session.sequence + 1) {`,
  },
  {
    name: "every-command-refused",
    about: "every command is refused",
    find: `  if (session === undefined) return`,
    replace: `  if (session === undefined || sequence > 0) return`,
  },
];

/** A shortest sequence with a violation; null where none of the runs has one. */
async function search(faultOf: (commands: readonly string[]) => string | null) {
  const property = fc.property(sessionCommands, (commands) => faultOf(commands) === null);
  const { counterexample } = await runDetailsOf(property, { numRuns: RUNS, seed: 1 });
  return counterexample?.[0] ?? null;
}

describe("exactly-once", () => {
  it.each([1, 2, 3])("holds with at most %i sessions", async (maxSessions) => {
    expect(await search((commands) => exactlyOnceViolation(commands, { maxSessions }))).toBeNull();
  });

  it("depends on the commands alone", () => {
    const commands = [openSession, sessionCommand(1, 1, "x"), sessionCommand(1, 1, "x")];
    expect(exactlyOnceViolation(commands)).toBeNull();
    expect(exactlyOnceViolation(commands)).toBeNull();
    expect(exactlyOnceViolation([])).toBeNull();
  });

  it.each(sessions)("breaks where $about", async (bug) => {
    const { withSessions: wrap } = await kernelWith(bug);
    const shortest = await search((commands) => exactlyOnceViolation(commands, { wrap }));
    expect(shortest).not.toBeNull();
    expect(exactlyOnceViolation(shortest ?? [], { wrap })).toMatch(/^command \d|^the snapshot/);
  });

  it.each(misbehaviours)("is not all: $about", async (bug) => {
    const { withSessions: wrap } = await kernelWith(bug);
    expect(await search((commands) => exactlyOnceViolation(commands, { wrap }))).toBeNull();
    expect(await search((it) => (agreesWithOracle(it, 2, wrap) ? null : "differs"))).not.toBeNull();
  });
});

describe("a violation says which command, and what is wrong", () => {
  const retried = [openSession, "session 1 1 x", "session 1 1 x"];

  it.each([
    ["retry-applied-twice", retried, 'command 2 "session 1 1 x": it takes effect again'],
    [
      "snapshot-without-sessions",
      retried,
      'command 1 "session 1 1 x", from the snapshot after 1: answered with {"kind":"refused"',
    ],
    [
      "response-not-kept",
      retried,
      'command 2 "session 1 1 x": answered with null, and with 1 before',
    ],
  ])("%s", async (name, commands, violation) => {
    const { withSessions: wrap } = await kernelWith(bugNamed(name));
    expect(exactlyOnceViolation(commands, { wrap })).toContain(violation);
  });

  it("a machine that takes what is no command of a session", () => {
    const wrap: typeof withSessions = (machine, options) => {
      const inner = withSessions(machine, options);
      const apply: typeof inner.apply = (state, text, index) => {
        const { state: next } = machine.apply(state.machine, text, index);
        return { ...inner.apply(state, text, index), state: { ...state, machine: next } };
      };
      return { ...inner, apply };
    };
    expect(exactlyOnceViolation(["x"], { wrap })).toBe(
      'command 0 "x": it takes effect, and is refused',
    );
  });

  it("a machine that answers without an effect", () => {
    const wrap: typeof withSessions = (machine, options) => {
      const inner = withSessions(machine, options);
      const apply: typeof inner.apply = (...given) => {
        const next = inner.apply(...given);
        return { ...next, state: { ...next.state, machine: machine.initial } };
      };
      return { ...inner, apply };
    };
    expect(exactlyOnceViolation([openSession, "session 1 1 x"], { wrap })).toBe(
      'command 1 "session 1 1 x": answered for the first time, it takes effect 0 times',
    );
  });

  it("a machine that restores nothing", () => {
    const wrap: typeof withSessions = (machine, options) => {
      const inner = withSessions(machine, options);
      return { ...inner, restore: () => inner.restore("") };
    };
    expect(exactlyOnceViolation([], { wrap })).toContain(
      "the snapshot after 0 is not restored: SnapshotError: snapshot of sessions: ",
    );
  });

  it("a machine that does more once it was restored", () => {
    const wrap: typeof withSessions = (machine, options) => {
      const inner = withSessions(machine, options);
      let isRestored = false;
      const restore: typeof inner.restore = (text) => {
        isRestored = true;
        return inner.restore(text);
      };
      const apply: typeof inner.apply = (before, text, index) => {
        const { state, response } = inner.apply(before, text, index);
        if (!isRestored) return { state, response };
        const more = machine.apply(state.machine, text, index);
        return { state: { ...state, machine: more.state }, response };
      };
      return { ...inner, restore, apply };
    };
    expect(exactlyOnceViolation([openSession], { wrap })).toBe(
      'command 0 "open-session", from the snapshot after 0: 1 effects, not 0',
    );
  });
});
