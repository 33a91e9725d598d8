import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";

const program = `
  import { LocalNetwork, memoryStorage, startServer } from "quorate/shell";
  const server = await startServer({
    id: "n1",
    peers: new Map(),
    storage: memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] }),
    transport: new LocalNetwork().transport("n1"),
    stateMachine: {
      initial: Array(250_000).fill(0),
      apply(seats, seat) {
        // The heap of this moment, with each state that the server keeps.
        if (seat % 20 === 0) gc();
        return { state: seats.with(seat, 1), response: process.memoryUsage().heapUsed };
      },
      snapshot: JSON.stringify,
      restore: JSON.parse,
    },
  });
  await server.ready();
  const heaps = await Promise.all(Array.from({ length: 101 }, (_, at) => server.propose(String(at))));
  console.log(Math.max(...heaps.filter((_, at) => at % 20 === 0)) - heaps[0]);
  await server.stop();
`;

it("a burst of commands keeps only a few states of 2 MB alive", async () => {
  const flags = ["--expose-gc", "--conditions=quorate-source", "--input-type=module"];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "-e", program]);
  expect(Number.parseInt(stdout, 10)).toBeLessThan(10e6);
});
