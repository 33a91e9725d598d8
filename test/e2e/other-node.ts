/** What the installed package must do on every release of Node that it supports. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { beforeAll, expect, it } from "vitest";
import { VERSION } from "../../shell/version.ts";
import { wrongMargins } from "../shell/machine/stack-room.ts";
import { newFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { installedNode } from "../tools/other-node.ts";
import { run } from "./installed.ts";

const TEXTS = ["first", "key\0value", "\uFEFFé😀", ""];

/** Restarts a server with a journal, and with a logger that throws. */
const EMBEDDED = `
  import { fileJournal, startServer } from "quorate/shell";
  const fail = () => { throw new Error("the log is full"); };
  async function serve(texts) {
    const server = await startServer({
      id: "n1", cluster: "shop", members: { n1: "127.0.0.1:0" }, dataDir: "log",
      machine: {
        initial: [],
        apply: (all, text) => ({ state: [...all, text], response: null }),
        snapshot: (all) => JSON.stringify(all),
        restore: (text) => JSON.parse(text),
      },
      journal: fileJournal({ directory: "journal", cluster: "shop", server: "n1" }),
      logger: { info: fail, warn: fail, error: fail },
    });
    await server.ready();
    for (const text of texts) await server.propose(text);
    const all = await server.read();
    await server.stop();
    return all;
  }
  async function main([first, ...rest]) {
    await serve([first]);
    await serve(rest);
    console.log(JSON.stringify(await serve([])));
  }
  main(${JSON.stringify(TEXTS)});`;

const SIMULATION = `
  import { simulate } from "quorate/simulator";
  const counter = {
    initial: 0,
    apply: (count) => ({ state: count + 1, response: count + 1 }),
    snapshot: String,
    restore: Number,
  };
  const options = { commands: ["a", "b"], runs: 1, seed: 1, faults: ["migration"] };
  console.log(simulate(counter, options).counts.migrations);`;

const serviceAt = (port: number): string => `
  import { spawn } from "node:child_process";
  import { makePromiseClient } from "quorate/client";
  const words = ["cluster", "--servers", "1", "--port", "${port}"];
  const cluster = spawn(process.execPath, ["node_modules/.bin/quorate", ...words]);
  const client = makePromiseClient({ endpoints: ["http://127.0.0.1:${port}"], deadline: 120_000 });
  try {
    await client.put("a", "stored");
    console.log((await client.get("a")).value);
  } finally {
    cluster.kill();
    await client.close();
  }`;

/** Declares the tests. `project` must have the package by the time that they run. */
export function testOnNode(versionOf: () => string, project: string): void {
  let node = "";
  beforeAll(() => {
    const version = versionOf();
    node = installedNode(version);
    expect(run(project, node, "--version")).toBe(`v${version}\n`);
  });

  const written = (name: string, contents: string): string => {
    writeFileSync(join(project, name), contents);
    return join(project, name);
  };

  it("restarts a server whose log of format 1 has U+0000", () => {
    expect(JSON.parse(run(newFolder(), node, written("embedded.js", EMBEDDED)))).toEqual(TEXTS);
  });

  it.each(["esm", "cjs"] as const)("does so in a bundle of format %s, alone", (format) => {
    const folder = newFolder();
    const outfile = join(folder, format === "esm" ? "app.mjs" : "app.cjs");
    const service = 'import * as service from "quorate/service"; globalThis.service = service;';
    const stdin = { contents: service + EMBEDDED, resolveDir: project };
    buildSync({ stdin, outfile, format, bundle: true, platform: "node", logLevel: "error" });
    expect(JSON.parse(run(folder, node, outfile))).toEqual(TEXTS);
  });

  it("keeps nearly half of the stack in reserve", () => expect(wrongMargins(node)).toEqual([]));

  it("finds no violation in a simulation of a correct machine, with migrations", () => {
    expect(Number(run(project, node, written("simulation.js", SIMULATION)))).toBeGreaterThan(0);
  });

  it("runs the command, the service and its client", async () => {
    expect(run(project, node, "node_modules/.bin/quorate", "--version")).toContain(VERSION);
    expect(run(project, node, written("service.js", serviceAt(await freePort())))).toBe("stored\n");
  });
}
