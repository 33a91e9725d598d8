/** Protocols other than Raft in the explorer: their steps, addresses, and modules of the user. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { ServedModules } from "../../cli/check/served-modules.ts";
import {
  addressOf,
  initialRun,
  type ProtocolRun,
  parseProtocolAddress,
  replayed,
} from "../../explorer/protocols/run.ts";
import { type ProtocolReport, searchProtocol } from "../../explorer/protocols/search.ts";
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
      const actions = found.kind === "found" ? found.actions : [];
      const run = replayed(initialRun(name) as ProtocolRun, actions);
      expect(run.frames.at(-1)?.visit.violated).toBe(property);

      const again = parseProtocolAddress(addressOf({ run, at: 2 }));

      expect(again?.at).toBe(2);
      expect(again?.run.frames.map(({ action }) => action)).toEqual([null, ...actions]);
    },
  );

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

  it("name a package that is not installed", async () => {
    const main = write("lost.ts", 'import { x } from "no-such-package";\nexport const y = x;\n');
    await expect(ServedModules.of(main)).rejects.toThrow('Could not resolve "no-such-package"');
  });
});
