/** Reachability in the specification's instances: the negation of each witness is violated. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { raftCases } from "../tools/tla-cases.ts";
import { exploreEdited } from "./raft.ts";

const denials = raftCases().flatMap((model) =>
  model.debugViolated.map((name) => ({ ...model, name })),
);

it.each(denials)("$config: $name", async (model) => {
  const keyword = model.name.endsWith("Prop") ? "PROPERTY" : "INVARIANT";
  const { violation } = await exploreEdited(model, (folder) =>
    appendFileSync(join(folder, model.config), `\n${keyword} ${model.name}\n`),
  );
  expect(violation?.name).toBe(model.name);
});
