/** The stored seal of a directory, in a backup and after a restore. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { backupDirectory, restoreDirectory, startServer } from "../../shell/index.ts";
import { newFolder } from "../tools/folders.ts";

const till = (fee: number) => ({
  initial: { total: 0 },
  apply: (state: { total: number }, cents: string) => ({
    state: { total: state.total + Number(cents) - fee },
    response: null,
  }),
});

it("a backup checks the seal, and a restored server is guarded from its first start", async () => {
  const folder = newFolder();
  const optionsOf = (cluster: string, fee: number) => ({
    ...{ id: "a", cluster, members: { a: "127.0.0.1:0" }, dataDir: join(folder, cluster) },
    ...{ machine: till(fee), logger: { info() {}, warn() {}, error() {} } },
  });
  async function deposit(cluster: string, fee: number) {
    await using server = await startServer(optionsOf(cluster, fee));
    await server.session().propose("100");
    return (await server.read()).total;
  }
  await deposit("old", 0);
  const file = join(folder, "backup");
  const refusal = await backupDirectory(file, optionsOf("old", 1)).catch(String);
  expect(refusal).toMatch(/`state.total` is not what it was.*give the code that this server ran/);
  const forced = (fee: number) =>
    backupDirectory(`${file}-forced-${fee}`, { ...optionsOf("old", fee), force: true });
  expect(await forced(0)).not.toHaveProperty("warnings");
  expect((await forced(1)).warnings).toEqual([expect.stringContaining("`state.total` is not")]);
  const skipping = backupDirectory(file, { ...optionsOf("old", 1), skipThrowing: true });
  await expect(skipping).rejects.toThrow("`state.total` is not what it was");
  await backupDirectory(`${file}-of-old-code`, optionsOf("old", 0));
  const rewriteHistory = Number(/rewriteHistory: (\d+)/.exec(refusal as string)![1]);
  await backupDirectory(file, { ...optionsOf("old", 1), rewriteHistory });

  await restoreDirectory(file, optionsOf("new", 1));
  expect(await deposit("new", 1)).toBe(198);
  await expect(deposit("new", 2)).rejects.toThrow("`state.total` is not what it was");
});
