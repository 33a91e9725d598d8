/** No margin holds for every replay of a deep success, so its way out must work. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { newFolder } from "../../tools/folders.ts";

const program = `
  import { startServer } from "quorate/shell";
  const [dataDir, command] = process.argv.slice(1);
  const depthOf = (levels) => (levels === 0 ? 0 : 1 + depthOf(levels - 1));
  const server = await startServer({
    id: "n1",
    cluster: "rules",
    members: { n1: "127.0.0.1:0" },
    dataDir,
    machine: {
      initial: 0,
      isImmutable: true,
      apply: (_, levels) => ({ state: depthOf(Number(levels)), response: null }),
      snapshot: String,
      restore: Number,
    },
  });
  try {
    await server.ready();
    if (command) await server.propose(command);
    console.log(await server.read());
  } catch (error) {
    console.log(error.message);
  }
  await server.stop();
`;

it("a server that lacks the stack for a success names the flag with which it serves", async () => {
  const dataDir = newFolder();
  const run = async (kilobytes: number, ...command: string[]) => {
    const flags = [`--stack-size=${kilobytes}`, "--conditions=quorate-source"];
    const words = [...flags, "--input-type=module", "-e", program, dataDir, ...command];
    return (await promisify(execFile)(process.execPath, words)).stdout.trim();
  };
  expect(await run(5000, "30000")).toBe("30000");
  expect(await run(900)).toMatch(/has that command as a success.*`node --stack-size`/);
  expect(await run(5000)).toBe("30000");
});
