import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { quoted } from "../../../cli/common/shell-quote.ts";
import { file } from "../run.ts";
import { checkAsJson, KERNEL, pathOf } from "./adapter-commands.ts";

const GOPATH = "/usr/share/gocode";
const hasEtcd =
  existsSync(`${GOPATH}/src/go.etcd.io/etcd/raft`) && !spawnSync("go", ["version"]).error;
if (!hasEtcd)
  console.warn("etcd's adapter is not tested: install golang-go and golang-etcd-server-dev.");

const CLEAN = { code: 0, warnings: [], unreached: [] };

describe("the kernel's adapter", () => {
  it("finds no violation within the default bounds", async () => {
    expect(await checkAsJson(KERNEL, "")).toMatchObject({ ...CLEAN, unreachedOptional: [] });
  });

  it("recovers in 2,000 random runs, and reaches every witness", async () => {
    const result = await checkAsJson(KERNEL, "--random --runs 2000");
    expect(result).toMatchObject({ ...CLEAN, unreachedOptional: [] });
  });
});

describe.skipIf(!hasEtcd)("etcd's adapter", () => {
  const binary = file("etcd-adapter");
  beforeAll(() => {
    const env = { ...process.env, GO111MODULE: "off", GOPATH };
    execFileSync("go", ["build", "-o", binary, "."], {
      cwd: pathOf("examples/adapters/etcd"),
      env,
    });
  });

  it.each([
    "",
    "--terms 1 --proposals 0 --crashes 1 --messages 3",
    "--terms 1 --proposals 0 --pre-vote --messages 3",
    "--terms 1 --proposals 0 --snapshots 1 --reads 1 --messages 3 --servers 2",
    "--random --runs 2000",
    "--random --runs 100 --pre-vote --network fifo",
  ])("finds no violation with the flags '%s'", async (flags) => {
    expect(await checkAsJson(quoted(binary), flags)).toMatchObject(CLEAN);
  });

  it("finds a host that sends before it writes", async () => {
    const flags = "--crashes 1 --terms 1 --proposals 0";
    const { violation } = await checkAsJson(`${quoted(binary)} -send-first`, flags);
    expect(violation.property).toBe("Durability");
  });
});
