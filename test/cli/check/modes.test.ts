/** Which flags of `quorate check` go together. */
import { expect, it } from "vitest";
import { quorate } from "../run.ts";

it.each([
  ["--random", "--random"],
  ["--certificate a.json", "--certificate"],
  ["--all smoke", "SCOPE"],
  ["--all --servers 5 --trace x.trace", "--servers, --trace"],
  ["--all --from x.trace", "--from"],
  ["--all --verbose", "--verbose"],
  ["--canaries --properties all", "--properties"],
  ["--canaries --bug vote-twice", "--bug"],
  ["--canaries --all --terms 1", "--terms"],
  ["--unbounded --messages 3 --exact", "--messages, --exact"],
  ["--unbounded --all", "--all"],
  ["--unbounded --progress", "--progress"],
  ["--verify-certificate a.json --max-states 5", "--max-states"],
  ["--unbounded --verify-certificate a.json --certificate b.json", "--certificate"],
  ["own.ts --servers 3 --no-conform", "--servers, --conform"],
  ["own.ts --unbounded --messages 2", "--messages"],
  ["own.ts --verify-certificate a.json --threads 2", "--workers"],
  ["--adapter true --seed 1", "--seed"],
  ["--adapter true --transfers 1 --fair", "--transfers, --fair"],
  ["--adapter true smoke", "SCOPE"],
  ["--adapter true --random --terms 3", "--terms"],
])("check %s refuses %s", async (words, stray) => {
  const { code, stdout, stderr } = await quorate(["check", ...words.split(" ")]);
  expect([code, stdout, stderr.split(": ")[1]]).toEqual([2, "", stray]);
});

it("a refusal names the mode, and those that take the flag", async () => {
  expect((await quorate(["check", "--unbounded", "--checkpoint", "a"])).stderr).toMatchSnapshot();
});

it.each([
  "--canaries --properties end-to-end",
  "--unbounded --no-progress",
  "--unbounded --verify-certificate a.json",
])("check %s is no contradiction", async (words) => {
  expect((await quorate(["check", ...words.split(" "), "--bug"])).code).toBe(0);
});
