/** A leader sends a snapshot from its file, and must not take damage there for a broken link. */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import * as Effect from "effect/Effect";
import { afterEach, expect, it } from "vitest";
import type { KeyValueServer } from "../../service/index.ts";
import type { Membership } from "../../shell/api/effect-server.ts";
import { cleanUp, clientOf, freeAddress, newFolder, run } from "./in-process.ts";

afterEach(cleanUp);

it("a leader stops if the snapshot that a learner needs is damaged", async () => {
  const [n1, n2, dataDir] = [await freeAddress(), await freeAddress(), newFolder()];
  const leader = await run("n1", { n1 }, { dataDir });
  const client = clientOf([leader], 60_000);
  await client.put("key", "value");
  await client.snapshot();
  const [file] = globSync(`${dataDir}/snapshots/*.snapshot`) as [string];
  const bytes = readFileSync(file);
  bytes.write("V", bytes.lastIndexOf("value"));
  writeFileSync(file, bytes);
  await run("n2", { n1, n2 }, { join: true });
  Effect.runFork(
    Effect.ignore(
      (leader.server as KeyValueServer & Membership).addMember("n2", n2.peer, { learner: true }),
    ),
  );
  const { message } = await Effect.runPromise(leader.failed);
  expect(message).toContain("the checksum does not match");
});
