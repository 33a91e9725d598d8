/** A program written against a release keeps working: the part that needs a compiler or servers. */
import { describe, expect, it } from "vitest";
import { jsonFacts } from "./json.ts";
import { commandFacts, routeFacts } from "./surface.ts";
import { expectSuperset, today } from "./today.ts";
import { typeFacts } from "./types.ts";

describe("of every release, the working tree keeps", () => {
  it("the exported types, their members and the argument counts", () => {
    expectSuperset("types", typeFacts(today));
  });

  it("the HTTP routes, their parameters and their fields", async () => {
    expectSuperset("routes", await routeFacts(today));
  });

  it("the JSON fields of every command that has --json", async () => {
    const commands = await commandFacts(today);
    const facts = await jsonFacts(today, commands);
    expectSuperset("json", facts);
    const withJson = commands.flatMap((it) => /^quorate (.* )--json:/.exec(it)?.[1] ?? []);
    const unsampled = withJson.filter((name) => !facts.some((it) => it.startsWith(name)));
    expect(unsampled, "commands that json.ts does not run").toEqual([]);
  });
});
