import { AsyncLocalStorage } from "node:async_hooks";
import { expect, it } from "vitest";
import { cluster } from "../machine/cluster.ts";
import { sum } from "./servers.ts";

it("a machine runs in the context of its server's start, and in no caller's", async () => {
  const user = new AsyncLocalStorage<string>();
  const machine = { ...sum, apply: (state: number) => ({ state, response: user.getStore() }) };
  const { all } = await user.run("start", () => cluster([machine]));
  const proposals = ["ann", "bob"].map((name) => user.run(name, () => all.n1.propose("1")));
  expect(await Promise.all(proposals)).toEqual(["start", "start"]);
});
