/** An embedded server without a logger, which makes garbage and then grows until it warns. */
import { startServer } from "../../../shell/index.ts";

/** A mebibyte, in objects that are small enough to be promoted. */
const block = () => Array.from({ length: 128 }, () => new Array(1024).fill(0));
const kept: unknown[] = [];
const apply = (count: number) => ({ state: count + 1, response: null });
const server = await startServer({
  id: "n1",
  cluster: "test",
  members: { n1: "127.0.0.1:0" },
  dataDir: process.argv[2] as string,
  machine: { initial: 0, apply, snapshot: String, restore: Number },
});
const write = () => server.session().propose("count");
let warning: string | null = null;
process.on("warning", ({ name, message }) => {
  if (name === "QuorateWarning" && message.includes("heap")) warning = message;
});

while (kept.length < 65) kept.push(block());
for (let round = 0; round < 1000; round++) {
  kept[round % kept.length] = block();
  if (round % (round < 500 ? 2 : 50) === 0) await write();
}
const afterGarbage = warning;
while (warning === null) {
  kept.push(block());
  await write();
}
await write();
const result = { afterGarbage, warning, mebibytes: kept.length, metrics: server.metrics() };
process.stdout.write(JSON.stringify(result));
await server.stop();
