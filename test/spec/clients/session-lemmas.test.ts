/** The induction of sessions, tried in Node: each lemma leaves a state that meets the next premise. */
import { registerHooks } from "node:module";
import { expect, it } from "vitest";
import { tryLemma } from "../../../spec/clients/words.ts";
import type * as Lemmas from "../../../spec/contract/sessions/lemmas.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";

/** With the plain table, as the prover reads them. */
async function importLemmas(): Promise<typeof Lemmas> {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (!context.parentURL?.endsWith("?plain")) return next(specifier, context);
      const plain = specifier
        .replace("./session-table.ts", "../spec/contract/sessions/plain-table.ts")
        .replace("/sessions.ts", "/sessions.ts?plain");
      return next(plain, context);
    },
  });
  const url = new URL("../../../spec/contract/sessions/lemmas.ts?plain", import.meta.url);
  return import(url.href).finally(() => hooks.deregister());
}

const { begins, applies, checks, restores } = await importLemmas();
const command = sessionCommand(1, 1, "a");
const entryOf = (text: string) => ({ command: text, index: 1, version: 0 });
const fresh = { client: 1, sequence: 1, runs: 0, response: null, isStorable: true };
const applied = { ...fresh, runs: 1, response: "first" };
const setupWith = (has: boolean) => {
  return {
    declared: { initial: 0 },
    hasCheck: has,
    hasAfterRestore: has,
    options: { maxSessions: 1 },
  };
};

it.each([true, false])("a command, its retry and a restore; with optional functions: %s", (has) => {
  const setup = setupWith(has);
  const trial = tryLemma(() => {
    let s = begins(setup, fresh);
    expect(checks(setup, command, "bad")).toBe(has ? "bad" : null);
    s = applies(setup, s, fresh, entryOf(openSession), { state: 1, response: "unused" });
    s = applies(setup, s, fresh, entryOf(command), { state: 2, response: "first" });
    s = applies(setup, s, applied, entryOf(command), { state: 3, response: "second" });
    s = restores(setup, s, applied, 100, 5, 4);
    s = applies(setup, s, applied, entryOf(command), { state: 5, response: "third" });
    expect(s.machine).toBe(has ? 4 : 2);
  });
  expect(trial).toEqual({
    unmet: [],
    broken: [],
    reached: ["opened", "first", "retry", "refusal"],
  });
});

it.each([
  ["a response that is not plain JSON", { state: 2, response: Number.NaN }],
  ["no state", { state: undefined, response: null }],
])("a command that returns %s, and its retry", (_, result) => {
  const setup = setupWith(false);
  const trial = tryLemma(() => {
    let s = applies(setup, begins(setup, fresh), fresh, entryOf(openSession), result);
    s = applies(setup, s, { ...fresh, sequence: 2 }, entryOf(command), result);
    applies(setup, s, { ...applied, isStorable: false }, entryOf(command), result);
  });
  expect(trial).toEqual({ unmet: [], broken: [], reached: ["opened", "refusal"] });
});

it("a table that has forgotten a command meets no premise", () => {
  const setup = setupWith(false);
  const result = { state: 1, response: null };
  const { unmet } = tryLemma(() => {
    const s = applies(setup, begins(setup, fresh), fresh, entryOf(openSession), result);
    applies(setup, s, applied, entryOf(command), result);
  });
  expect(unmet).toEqual(["runIsRemembered"]);
});
