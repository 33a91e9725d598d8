/** The nemesis tells which server cannot follow the log, from the lines that real servers write. */
import { expect, it } from "vitest";
import { cluster } from "../shell/machine/cluster.ts";
import { until } from "../tools/until.ts";
import { isComplaint } from "./server.ts";

const machine = (version: number) => ({
  initial: 0,
  version,
  apply: (count: number) => ({ state: count + 1, response: count }),
  snapshot: JSON.stringify,
  restore: JSON.parse,
});

it("blames the server that refuses a snapshot, and not the leader that quotes it", async () => {
  const { all, start, errors, logged } = await cluster([machine(2)]);
  await until(() => all.n1.status().machineVersion === 2);
  await all.n1.propose("x");
  await all.n1.takeSnapshot();
  await start("n9", machine(1));
  await all.n1.changeMembers({ voters: ["n1"], learners: ["n9"] });
  await until(() => logged.some((it) => /^n1 .*version 2 or a later one/.test(it)));
  const blamed = [...errors, ...logged].filter(isComplaint).map((it) => it.split(" ")[0]);
  expect(new Set(blamed)).toEqual(new Set(["n9"]));
});
