/** Protocols other than Raft in the explorer: their steps, addresses, and modules of the user. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { ServedModules } from "../../cli/check/served-modules.ts";
import { addressOf, parseProtocolAddress } from "../../explorer/protocols/address.ts";
import { loadOwn } from "../../explorer/protocols/catalog.ts";
import { replayed } from "../../explorer/protocols/run.ts";
import { type ProtocolReport, searchProtocol } from "../../explorer/protocols/search.ts";
import { moduleOf, refusalOf } from "../cli/run.ts";
import { suiteFolder } from "../tools/folders.ts";

async function lastReport(name: string): Promise<ProtocolReport> {
  const reports: ProtocolReport[] = [];
  await searchProtocol({ name, own: undefined }, (report) => reports.push(report));
  return reports.at(-1) as ProtocolReport;
}

describe("a protocol in the explorer", () => {
  it.each([
    ["two-phase-commit-forgets", "all decide alike"],
    ["paxos-forgets", "only one value is chosen"],
    ["pbft-with-three", "no two replicas execute different requests"],
  ])(
    "plays how %s violates its property, and its address does the same",
    async (name, property) => {
      const found = await lastReport(name);
      if (found.kind !== "found") throw new Error(found.kind);
      const run = replayed(name, found);
      expect(run.frames.at(-1)?.visit.violated).toBe(property);

      const again = parseProtocolAddress(addressOf({ run, at: 2 }));

      expect(again?.at).toBe(2);
      expect(again?.run.frames.map(({ action }) => action)).toEqual([null, ...found.actions]);
    },
  );

  it("tells inputs apart by the order of their keys, if the run does", async () => {
    await loadOwn(
      moduleOf(`export const protocol = {
        processes: { a: 0 },
        inputs: () => [{ x: 1, y: 1 }, { y: 1, x: 1 }],
        step: (_name, _state, { input }) => ({ next: Object.keys(input)[0] }),
        always: { fine: { over: "process", holds: () => true } },
      };`),
    );
    const again = parseProtocolAddress(addressOf(parseProtocolAddress("own!k~1")!));
    expect(again?.run.frames[1]?.visit.state.processes).toEqual({ a: "y" });
  });

  it("finds no violation in a correct protocol", async () => {
    expect(await lastReport("two-phase-commit")).toMatchObject({ kind: "none", isAll: true });
  });

  it("refuses an address with a step that cannot happen", () => {
    expect(() => parseProtocolAddress("paxos~0.zz")).toThrow("step 2 cannot happen");
    expect(parseProtocolAddress("no-such-protocol")).toBeNull();
  });
});

describe("modules that a page gets from the command", () => {
  const folder = suiteFolder();
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };

  it("are the file without its types, what it imports, and nothing else", async () => {
    write("rules.ts", "export const most: number = 3;\n");
    const secret = write("secret.ts", "export const secret = 1;\n");
    const main = write(
      "main.ts",
      'import { most } from "./rules.ts";\nexport const a: number = most;\n',
    );
    const modules = await ServedModules.of(main);

    const text = (await modules.textAt(modules.url)) ?? "";

    expect(text).not.toContain(": number");
    expect(text).toContain("most = 3;");
    expect(await modules.textAt(`/modules${pathToFileURL(secret).pathname}`)).toBeNull();
    expect(await modules.textAt("/favicon.ico")).toBeNull();
  });

  it("come with a saved run only if the command gets both, and they fit", async () => {
    const saved = { format: "quorate-protocol-trace", version: 1, bounds: {}, actions: [] };
    const trace = write("bug.json", JSON.stringify({ ...saved, property: "gone" }));
    const advice = /quorate explore FILE\.ts --replay \S*bug\.json/;
    expect(await refusalOf(["explore", trace])).toMatch(advice);
    expect(await refusalOf(["explore", "--replay", trace])).toMatch(advice);
    const source = "export const protocol = { processes: { a: 0 }, step: () => null, always: {} };";
    const words = ["explore", write("other.mjs", source), "--replay", trace];
    expect(await refusalOf(words)).toContain('violates "gone", but there is no such property');
  });

  it("name a package that is not installed", async () => {
    const main = write("lost.ts", 'import { x } from "no-such-package";\nexport const y = x;\n');
    await expect(ServedModules.of(main)).rejects.toThrow('Could not resolve "no-such-package"');
  });
});
