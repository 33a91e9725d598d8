/** `check` and `explore` load a user's TypeScript, from any working directory. */
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { ServedModules } from "../../../cli/check/served-modules.ts";
import { checkProtocol } from "../../../model-checker/index.ts";
import { writeProject } from "../../tools/typescript-project.ts";
import { file, moduleOf, quorate, quorateJson } from "../run.ts";

describe.each(["module", "commonjs"])("in a project of type %s", (type) => {
  it("check reads enums, imports without an ending, and the paths of tsconfig.json", async () => {
    const result = await quorateJson(["check", writeProject(file(`a ${type}`), type)]);
    expect(result).toMatchObject({ code: 0, verdict: "exhausted", distinct: 3 });
  });

  it("check names the line of the source in which a function throws", async () => {
    const path = writeProject(file(`b ${type}`), type);
    writeFileSync(path, readFileSync(path, "utf8").replace('["rise"]', "nothing"));
    const { code, stderr } = await quorate(["check", path]);
    expect(stderr).toContain("protocol.ts:8: inputs of a");
    expect(code).toBe(2);
  });

  it("explore serves the same protocol, and no other file", async () => {
    const path = writeProject(file(`c ${type}`), type);
    const modules = await ServedModules.of(path);
    const { protocol } = await import(moduleOf((await modules.textAt(modules.url)) ?? ""));
    expect(await checkProtocol(protocol)).toMatchObject({ verdict: "exhausted", distinct: 3 });
    expect(await modules.textAt("/modules/roles.ts")).toBeNull();
  });
});

it("explore refuses a protocol that needs Node", async () => {
  const path = writeProject(file("d"), "module", 'export * from "node:fs";');
  await expect(ServedModules.of(path)).rejects.toThrow(/a browser cannot load .*"node:fs"/s);
});
