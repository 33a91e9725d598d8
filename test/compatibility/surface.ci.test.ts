/** A program written against a release keeps working: the part that needs a compiler or servers. */
import { describe, expect, it } from "vitest";
import { jsonFacts } from "./json.ts";
import { pinned } from "./releases.ts";
import { commandFacts, routeFacts } from "./surface.ts";
import { expectSuperset, today } from "./today.ts";
import { typeFacts } from "./types.ts";

let read: string[] | undefined;
const types = () => (read ??= typeFacts(today));

describe("of the latest release, the working tree keeps", () => {
  it("the exported types, their members and the argument counts", () => {
    expectSuperset("types", types());
  });

  it("what a mock or another implementation of an interface must have", () => {
    const names = "Server|PromiseServer|typeof (?:Storage|Transport|Journal)\\.Service";
    const isRequired = new RegExp(
      `^quorate/(?:shell (?:${names})|portable (?:Server|Store|Runtime|Status)|state-machine StateMachine)\\.\\w+$`,
    );
    const before = pinned("types");
    const isNew = (it: string) => before.includes(it.replace(/\.\w+$/, "")) && !before.includes(it);
    expect(types().filter((it) => isRequired.test(it) && isNew(it))).toEqual([]);
  });

  it("the HTTP routes, their parameters and their fields", async () => {
    expectSuperset("routes", await routeFacts(today));
  });

  it("the JSON fields of every command that has --json", async () => {
    const commands = await commandFacts(today);
    const facts = await jsonFacts(today);
    expectSuperset("json", facts);
    const withJson = commands.flatMap((it) => /^quorate (.* )--json:/.exec(it)?.[1] ?? []);
    const unsampled = withJson.filter((name) => !facts.some((it) => it.startsWith(name)));
    expect(unsampled, "commands that json.ts does not run").toEqual([]);
  });
});
