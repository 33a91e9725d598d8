/** The data of releases that took only plain JSON gives the same state in the working tree. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import * as shell from "quorate/shell";
import * as machines from "quorate/state-machine";
import { describe, expect, it } from "vitest";
import { newFolder } from "../tools/folders.ts";
import { unpack } from "./fixtures.ts";
import {
  CHANGES,
  plainValue,
  type Refusals,
  startLister,
  startPlain,
} from "./plain-json-fixtures.ts";
import { archiveOf, releasesWith } from "./releases.ts";

/**
 * These logs do not record their failures. They look like the logs that later releases wrote over a
 * transport without reports, in which a response with an `undefined` field has succeeded. So that
 * one command, "gap", succeeds at its first attempt in a replay.
 */
const UNRECORDED: Readonly<Record<string, readonly string[]>> = {
  "ba2e03a copies": ["plain", "gap", "last"],
  "ba2e03a in-place": ["plain", "date", "date", "zero", "zero", "gap", "last"],
  "9b76834 in-place": ["plain", "date", "date", "zero", "zero", "gap", "last"],
};

describe.each(releasesWith("refused-responses"))("of release %s", (release) => {
  it.each(CHANGES)("a command that failed by its response replays alike: %s", async (change) => {
    const folder = newFolder();
    unpack(archiveOf(release, "refused-responses"), folder, `${change}/`);
    const { failed, state }: Refusals = JSON.parse(
      readFileSync(join(folder, "refusals.json"), "utf8"),
    );
    expect(failed).toContain("date");
    const expected = [...(UNRECORDED[`${release} ${change}`] ?? state)];
    for (const _ of ["the release's log", "that log with a term of today's rule"]) {
      await using server = await startLister(shell, machines, change, folder);
      await server.ready();
      expect((await server.read()).machine).toEqual(expected);
      const { client } = (await server.propose(machines.openSession)) as { client: number };
      const answer = await server.propose(machines.sessionCommand(client, 1, "date"));
      expect(answer).toMatchObject({ kind: "answered" });
      expected.push("date");
    }
  });
});

it.each(releasesWith("plain-snapshot"))("a default snapshot of %s opens whole", async (release) => {
  const folder = newFolder();
  unpack(archiveOf(release, "plain-snapshot"), folder);
  // If the server replayed the commands instead, its state would show that.
  await using server = await startPlain(shell, folder, () => "applied again");
  await server.ready();
  // Unlike `toEqual`, this text also shows `undefined` fields, and the order of keys.
  const textOf = (value: unknown) => inspect(value, { depth: null });
  expect(textOf(await server.read())).toBe(textOf([plainValue(), plainValue()]));
});
