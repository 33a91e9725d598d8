/** A portable server on the runtime's own timers. It prints a date that has outlived a restart. */
import { startServer } from "../../../portable/index.ts";

let texts: readonly string[] = [];
const replace = (all: readonly string[]) => {
  texts = all;
};
for (const create of [["a"], undefined]) {
  const server = await startServer({
    id: "a",
    cluster: "dates",
    create,
    machine: {
      initial: new Date(0),
      apply: (_: Date, text) => ({ state: new Date(text), response: null }),
      snapshot: (date) => date.toISOString(),
      restore: (text) => new Date(text),
    },
    store: { load: () => texts, append: (more) => replace([...texts, ...more]), replace },
    send() {},
    snapshots: { every: 1 },
  });
  while (server.status().role !== "leader") await new Promise((wake) => setTimeout(wake, 50));
  if (create) await server.propose("2000-01-01");
  else console.log((await server.read()).toISOString());
  await server.stop();
}
