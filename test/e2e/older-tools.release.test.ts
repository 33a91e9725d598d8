/** The built packages beside older versions of TypeScript and Effect, installed from npm. */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { modulesOf } from "../../docs/site/pages.ts";
import { serverLayer, startServer } from "../../shell/index.ts";
import { suiteFolder } from "../tools/folders.ts";
import { copyTree } from "../tools/working-tree.ts";

const ROOT = join(import.meta.dirname, "../..");
const MANIFEST = readFileSync(join(ROOT, "package.json"), "utf8");
const folder = suiteFolder();
const [copy, tools, project] = ["sources", "tools", "project"].map((it) => join(folder, it)) as [
  string,
  string,
  string,
];
const tool = createRequire(join(tools, "any.js"));
const main = join(project, "main.ts");

beforeAll(() => {
  const npm = (cwd: string, ...words: string[]) =>
    execFileSync("npm", words, { cwd, stdio: "pipe" });
  copyTree(ROOT, copy);
  symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
  npm(copy, "run", "build");
  const older = ["ts50@npm:typescript@5.0", "ts59@npm:typescript@5.9", "effect@3"];
  npm(folder, "install", "--prefix", tools, "--ignore-scripts", "--no-audit", ...older);
  npm(folder, "install", "--prefix", project, "--offline", ...globSync(join(copy, "dist/*.tgz")));
  for (const name of ["dist", "package.json"]) {
    cpSync(join(copy, name), join(project, "node_modules/quorate", name), { recursive: true });
  }
  for (const name of ["effect", "fast-check", "sorted-btree", "@types"]) {
    symlinkSync(join(ROOT, "node_modules", name), join(project, "node_modules", name));
  }
  writeFileSync(
    join(project, "package.json"),
    '{ "type": "module", "dependencies": { "quorate": "*" } }',
  );
});

/** What that compiler says of a program that imports `entries`, down into their own types. */
function errorsOf(compiler: string, entries: readonly string[], types: readonly string[]): string {
  writeFileSync(main, entries.map((it, at) => `export * as m${at} from "${it}";`).join("\n"));
  const compilerOptions = {
    strict: true,
    noEmit: true,
    module: "nodenext",
    target: "esnext",
    types,
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const { stdout, stderr } = spawnSync(process.execPath, [tool.resolve(`${compiler}/bin/tsc`)], {
    cwd: project,
    encoding: "utf8",
  });
  return stdout + stderr;
}

it("TypeScript 5.0 compiles the kernel and the state machine", () => {
  const own = ["quorate", "quorate/kernel", "quorate/host", "quorate/state-machine"];
  expect(
    errorsOf(
      "ts50",
      [
        ...own,
        "quorate-kernel",
        "quorate-kernel/host",
        "quorate-kernel/portable",
        "quorate-kernel/state-machine",
      ],
      [],
    ),
  ).toBe("");
});

it("TypeScript 5.9 compiles every entry", () => {
  expect(
    errorsOf(
      "ts59",
      modulesOf(MANIFEST).map(({ name }) => name),
      ["node"],
    ),
  ).toBe("");
});

it("an editor offers to import each exported name", async () => {
  const ts = tool("ts59");
  const ignore = () => ({ close() {} });
  const service = new ts.server.ProjectService({
    host: {
      ...ts.sys,
      watchFile: ignore,
      watchDirectory: ignore,
      setTimeout: ignore,
      clearTimeout: ignore,
    },
    logger: new Proxy({}, { get: () => () => false }),
    cancellationToken: ts.server.nullCancellationToken,
  });
  writeFileSync(
    join(project, "tsconfig.json"),
    '{ "compilerOptions": { "module": "nodenext", "types": [] } }',
  );
  writeFileSync(main, "export {};\n\nlet a: ");
  const preferences = {
    includeCompletionsForModuleExports: true,
    allowIncompleteCompletions: true,
  };
  service.openClientFile(main);
  const editor = service.getDefaultProjectForFile(main, true).getLanguageService();
  const offers: { name: string; source?: string }[] = [11, 19].flatMap(
    (at) => editor.getCompletionsAtPosition(main, at, preferences).entries,
  );
  const ours = offers.filter((it) => it.source?.includes("quorate"));
  const modules = await Promise.all(
    modulesOf(MANIFEST).map(({ source }) => import(join(ROOT, source))),
  );
  const names = [
    "StateMachine",
    "Json",
    "KeyValueState",
    ...modules.flatMap((it) => Object.keys(it)),
  ];
  expect(names.filter((name) => !ours.some((it) => it.name === name))).toEqual([]);
});

it("the objects of the real Effect 3 are refused by name", async () => {
  const { Context, Layer, Schema } = tool("effect");
  const general = { id: "n1", peers: new Map(), storage: Layer.empty, transport: Layer.empty };
  await expect(startServer(general as never)).rejects.toThrow(
    "storage: it is an object of Effect 3",
  );
  for (const key of [Context.GenericTag("a"), class extends Context.Tag("b")() {}]) {
    expect(() => serverLayer(key, general as never)).toThrow("key: it is an object of Effect 3");
  }
  const machine = { command: Schema.Struct({ n: Schema.Number }), initial: 0, apply() {} };
  const simple = {
    id: "n1",
    cluster: "c",
    members: { n1: "127.0.0.1:0" },
    dataDir: join(folder, "data"),
    machine,
  };
  await expect(startServer(simple as never)).rejects.toThrow("it is a schema of Effect 3");
});
