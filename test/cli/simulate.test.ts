/** `quorate simulate` refuses bad flags. */
import { expect, it } from "vitest";
import { refusalOf, refusalTable } from "./run.ts";

it("bad flags are refused with what is wrong", async () => {
  const rows = [
    ["--replay", "xyz"],
    ["--seed", "1.5"],
  ];
  expect(await refusalTable(["simulate"], rows)).toMatchSnapshot();
  expect(await refusalOf(["simulate", "--bug", "vote-twise"])).toContain("vote-twice");
});
