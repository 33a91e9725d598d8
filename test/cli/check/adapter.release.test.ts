import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { adapterTraceModule } from "../../../cli/check/explore-adapter-trace.ts";
import { parseProtocolAddress } from "../../../explorer/protocols/address.ts";
import { loadOwn } from "../../../explorer/protocols/catalog.ts";
import { file, moduleOf, quorateJson, refusalOf, refusalTable, reportOf } from "../run.ts";
import { adapterReportOf, KERNEL, kernelWithBug } from "./adapter-commands.ts";

const PLAIN = `echo '{"protocol":1,"name":"plain","network":"unordered","supports":[]}'; cat`;

describe("a counterexample of quorate check --adapter", () => {
  const trace = file("adapter.trace");
  const buggy = kernelWithBug("missing-entry-matches");
  let report: string;
  beforeAll(async () => {
    report = await adapterReportOf(buggy, ["--trace", trace]);
  });

  it("is printed with its bounds, its steps and an explanation", () => {
    expect(report).toMatchSnapshot();
  });

  it("replays on the library, and from the record alone", async () => {
    expect(await quorateJson(["replay", trace, "--adapter", buggy])).toMatchObject({
      code: 1,
      isLive: true,
      violation: { property: "Durability" },
      steps: { length: 5 },
    });
    expect(await reportOf(["replay", trace])).toMatchSnapshot();
  });

  it("does not replay once the bug is fixed", async () => {
    expect(await refusalOf(["replay", trace, "--adapter", KERNEL])).toMatchSnapshot();
  });

  it("is refused without one of its steps, and without its last", async () => {
    const lines = readFileSync(trace, "utf8").trimEnd().split("\n");
    const cut = file("cut.trace", lines.toSpliced(1, 1).join("\n"));
    const short = file("short.trace", lines.slice(0, -1).join("\n"));
    expect(await refusalTable(["replay"], [[cut], [short]])).toMatchSnapshot();
  });

  it("opens in the explorer, whose last step shows the violation", async () => {
    const { url, address, textAt } = await adapterTraceModule(readFileSync(trace, "utf8"), trace);
    await loadOwn(moduleOf((await textAt(url)) ?? ""));
    const frames = parseProtocolAddress(address)?.run.frames ?? [];
    expect(frames.map(({ visit }) => visit.violated)).toEqual([
      ...Array(5).fill(null),
      "Durability",
    ]);
    expect(JSON.stringify(frames.at(-1)?.visit.state.processes)).toContain('"commit":"1"');
  });
});

describe("quorate check --adapter", () => {
  it("says that its verdict rests on the digest", async () => {
    const bounds = ["--servers", "2", "--terms", "1", "--proposals", "0"];
    expect(await adapterReportOf(KERNEL, bounds)).toMatchSnapshot();
  });

  it("shows where the faults end, who is stuck, and what Progress assumes", async () => {
    const buggy = kernelWithBug("lost-probe-not-resent");
    const flags = "--random --servers 3 --joining 0 --steps 20 --runs 30".split(" ");
    expect(await adapterReportOf(buggy, flags)).toMatchSnapshot("with the ending");
    expect(await adapterReportOf(buggy, [...flags, "--no-ending"])).toMatchSnapshot("without it");
  });

  it("says that it assumes the symmetry of more than three servers", async () => {
    const flags = "--servers 4 --terms 1 --proposals 0 --messages 1 --quiet".split(" ");
    expect(await adapterReportOf(KERNEL, flags)).toMatchSnapshot();
  });

  it("refuses an adapter that fails, or lacks what the check needs", async () => {
    const rows = [["exit 1"], [PLAIN, "--reads", "1"], [PLAIN]];
    const table = await refusalTable(["check", "--adapter"], rows);
    expect(table.replaceAll(PLAIN, "PLAIN")).toMatchSnapshot();
  });
});
