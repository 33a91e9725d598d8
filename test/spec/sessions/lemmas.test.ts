/** The contracts of sessions hold in Node too, along a life of each kind of session. */
import { registerHooks } from "node:module";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { tryLemma } from "../../../spec/contract/lemmas/words.ts";
import type * as OfClients from "../../../spec/contract/sessions/lemmas.ts";
import { emptySessionTable } from "../../../spec/contract/sessions/plain-table.ts";
import type * as OfServers from "../../../spec/contract/sessions/server-lemmas.ts";
import { openSession, sessionCommand } from "../../../state-machine/index.ts";

/** Imports lemmas with the plain table, as the prover reads them. */
async function importLemmas(file: string) {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (!context.parentURL?.endsWith("?plain")) return next(specifier, context);
      const plain = specifier
        .replace("./session-table.ts", "../spec/contract/sessions/plain-table.ts")
        .replace(/\/(server-)?sessions\.ts$/, "$&?plain");
      return next(plain, context);
    },
  });
  const url = new URL(`../../../spec/contract/sessions/${file}?plain`, import.meta.url);
  return import(url.href).finally(() => hooks.deregister());
}

const client: typeof OfClients = await importLemmas("lemmas.ts");
const server: typeof OfServers = await importLemmas("server-lemmas.ts");

it.each([true, false])("a command, its retry and a restore; with optional functions: %s", (has) => {
  const options = { maxSessions: 1 };
  const setup = { declared: { initial: 0 }, hasCheck: has, hasAfterRestore: has, options };
  const command = sessionCommand(1, 1, "a");
  const trial = tryLemma(() => {
    let sessions = client.begins(setup);
    const apply = (text: string, state: number) => {
      const entry = { command: text, index: 1, version: 0 };
      sessions = client.applies(setup, sessions, 1, entry, { state, response: state });
    };
    expect(client.checks(setup, command, "bad")).toBe(has ? "bad" : null);
    apply(openSession, 1);
    apply(command, 2);
    apply(command, 3);
    sessions = client.restores(setup, sessions, 100, 5, 4);
    apply(command, 5);
    expect(sessions.machine).toBe(has ? 4 : 2);
  });
  expect(trial).toEqual({
    unmet: [],
    broken: [],
    reached: ["opened", "first", "retry", "refusal"],
  });
});

it("a sender keeps its rules through retries, doubts and denials", async () => {
  const attempt = fc.record({
    applied: fc.nat(9),
    isStopping: fc.boolean(),
    isIdempotent: fc.boolean(),
    failure: fc.constantFrom("passing", "final", "unknown", "applied", "expired"),
    hasTime: fc.boolean(),
    isRemoved: fc.boolean(),
  });
  const reached = new Set<string>();
  const property = fc.property(fc.array(attempt), (attempts) => {
    const trial = tryLemma(() => {
      let state = server.senderBegins(7);
      for (const { applied, isStopping, isIdempotent, failure, hasTime, isRemoved } of attempts) {
        const sent = server.senderAttempts(state, applied, isStopping).command;
        const { action, command } = server.senderFails(sent, failure, hasTime, isRemoved);
        state = action === "retry" ? command : server.senderGoesOn(command);
        if (failure === "applied" || failure === "expired") continue;
        const { isInDoubt } = sent;
        server.callFails({ isInDoubt, isIdempotent, hasTime, isRemoved }, failure);
      }
    });
    expect(trial).toMatchObject({ unmet: [], broken: [] });
    for (const it of trial.reached) reached.add(it);
  });
  await fc.assert(property, { numRuns: 300 });
  expect([...reached].sort()).toEqual(["deny", "doubt", "look", "retry", "send"]);
});

it("the table skips a retry, also after its session has expired", () => {
  const header = { client: 7, sequence: 1, since: 0 };
  const trial = tryLemma(() => {
    let table = server.tableAdmits({ table: emptySessionTable, expiredUpTo: 0 }, header, 1);
    table = server.tableAdmits(table, header, 2);
    table = server.tableAdmits(table, { ...header, client: 8 }, 3);
    server.tableAdmits(server.tableEvicts(table, 1), header, 4);
  });
  const reached = ["runs", "repeated", "runs", "expiry", "expired"];
  expect(trial).toEqual({ unmet: [], broken: [], reached });
});
