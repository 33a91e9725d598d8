/** The files that the Dockerfile copies into the image are enough for `quorate audit`. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync, readFileSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fileJournal, LocalNetwork, memoryStorage, startServer } from "../../shell/index.ts";
import { sum } from "../shell/api/servers.ts";

const ROOT = join(import.meta.dirname, "../..");

it("the files of the image audit a journal against the specification", async () => {
  using image = mkdtempDisposableSync(join(tmpdir(), "quorate-image-"));
  const dockerfile = readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8");
  const copies = dockerfile.matchAll(/^COPY --from=build \/quorate\/(\S+) (\S+)$/gm);
  for (const [, from = "", to = ""] of copies) {
    const name = statSync(join(ROOT, from)).isFile() && to.endsWith("/") ? from : "";
    cpSync(join(ROOT, from), join(image.path, to, name), { recursive: true });
  }
  const directory = join(image.path, "journal");
  const server = await startServer({
    ...{ id: "n1", stateMachine: sum, peers: new Map<string, string>() },
    storage: memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] }),
    transport: new LocalNetwork().transport("n1"),
    journal: fileJournal({ directory, cluster: "c", server: "n1" }),
  });
  await server.ready();
  await server.stop();
  const words = [join(image.path, "opt/quorate/dist/cli/main.js"), "audit", directory, "--json"];
  const env = { ...process.env, NODE_V8_COVERAGE: undefined };
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { env, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  expect(JSON.parse(stdout).counts.conforming).toBeGreaterThan(0);
});
