/** `quorate audit` from the command line: verdicts, exit codes, reports. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { auditPage } from "../../cli/audit/html-report.ts";
import { auditSentence, exitCodeOf } from "../../cli/audit/report.ts";
import { addressOf, parseAddress } from "../../explorer/model/address.ts";
import { runOf } from "../../explorer/model/files.ts";
import { escaped } from "../../lib/text/html.ts";
import type { AuditReport } from "../../model-checker/raft/audit/report.ts";
import { bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import {
  busyWorkload,
  contentsOf,
  journaledCluster,
} from "../model-checker/raft/audit/journals.ts";
import { newFolder } from "../tools/folders.ts";
import { file, quorate, refusalOf, reportOf, transcript } from "./run.ts";

/** A directory with the journals of a small cluster. */
function journals(directory = newFolder()): string {
  mkdirSync(directory, { recursive: true });
  const { cluster, seal } = journaledCluster(directory, { servers: 3, seed: 5 });
  busyWorkload(cluster, 60);
  seal();
  return directory;
}

describe("quorate audit", () => {
  it("verifies, as text, as data and as a page", async () => {
    const directory = journals();
    const html = join(directory, "audit.html");
    const text = await quorate(["audit", directory, "--html", html]);
    const masked = transcript(text).replaceAll(/\b[\da-f]{32}\b/g, "HASH");
    expect(masked.replace(/\S+ steps a second/, "RATE")).toMatchSnapshot();
    const json = await quorate(["audit", directory, "--json"]);
    const report = JSON.parse(json.stdout) as AuditReport;
    expect(report.verdict).toBe("verified");
    expect(report.counts.conforming).toBeGreaterThan(0);
    const page = readFileSync(html, "utf8");
    for (const { head } of report.servers) {
      expect(page).toContain(head);
      expect(text.stdout).toContain(head);
    }
    expect(page).not.toContain("<script");
  });

  it("says the same on several threads", async () => {
    const directory = journals();
    const [one, two] = await Promise.all(
      ["1", "2"].map((threads) => quorate(["audit", directory, "--json", "--threads", threads])),
    );
    const reportIn = (text = "{}") => ({ ...JSON.parse(text), seconds: 0 });
    expect(two?.code).toBe(0);
    expect(reportIn(two?.stdout)).toEqual(reportIn(one?.stdout));
  });

  it("finds journals one folder below, and compares whole logs where it is told to", async () => {
    const directory = journals();
    for (const name of [...contentsOf(directory).keys()]) {
      const below = join(directory, name.slice(0, 2));
      mkdirSync(below, { recursive: true });
      renameSync(join(directory, name), join(below, name));
    }
    const counts = async (...words: readonly string[]) => {
      const { stdout } = await quorate(["audit", directory, "--json", ...words]);
      return (JSON.parse(stdout) as AuditReport).counts;
    };
    const parts = await counts();
    expect(parts.conforming).toBeGreaterThan(parts.steps);
    expect(await counts("--whole-logs")).toEqual(parts);
  });

  it("names the line that was changed", async () => {
    const directory = journals(file("changed"));
    const files = [...contentsOf(directory)].sort((a, b) => b[1].length - a[1].length);
    const [name = "", journal = ""] = files[0] ?? [];
    const lines = journal.split("\n");
    lines[2] = (lines[2] ?? "").replace('"event"', '"Event"');
    writeFileSync(join(directory, name), lines.join("\n"));
    const report = await reportOf(["audit", directory, "--quiet", "--replay-only"]);
    expect(report).toContain(`${name}:3`);
    expect(report).toMatchSnapshot();
  });

  it("saves the trace of a violation, and the explorer shows it", async () => {
    const directory = newFolder();
    // These servers have a bug, so the kernel does not come to what they recorded.
    const code = await kernelWith(bugNamed("new-leader-appends-nothing"));
    const { cluster, seal } = journaledCluster(directory, { servers: 3, seed: 5, code });
    busyWorkload(cluster, 200);
    seal();
    const trace = join(directory, "fault.trace");

    const { code: exit, stdout } = await quorate(["audit", directory, "--trace", trace]);

    expect(exit).toBe(1);
    expect(stdout).toContain(`npx quorate explore ${trace}\n`);
    expect(await reportOf(["replay", trace, "--quiet"])).toMatchSnapshot();
    const run = runOf(readFileSync(trace, "utf8"));
    const end = run.frames.length - 1;
    expect(run.stopped).toBeNull();
    expect(run.frames.at(-1)?.broken.map(({ name }) => name)).toEqual(["Reproducible Step"]);
    expect(run.frames.at(-1)?.summary.join()).toContain("leads term");
    const shared = parseAddress(addressOf({ run, at: end }));
    expect(shared.run.frames.at(-1)?.broken).toEqual(run.frames.at(-1)?.broken);
  });

  it("decides the history of the clients, too", async () => {
    const directory = journals();
    const history = join(directory, "history.jsonl");
    const events = [
      { process: 0, type: "invoke", f: "put", key: "x", value: "1" },
      { process: 0, type: "ok" },
      { process: 0, type: "invoke", f: "get", key: "x" },
      { process: 0, type: "ok", value: "2" },
    ];
    writeFileSync(history, events.map((it) => `${JSON.stringify(it)}\n`).join(""));
    const words = ["audit", directory, "--quiet", "--history", history];
    expect(await reportOf([...words, "--model", "key-value"])).toMatchSnapshot();
    expect(await refusalOf(words)).toContain("--model NAME");
  });

  it("says why a history is undecided, and not that the audit was interrupted", async () => {
    const report = JSON.parse((await quorate(["audit", journals(), "--json"])).stdout);
    const history = { file: "history", sentence: "Stopped", verdict: "unknown" } as const;
    const run = { report, history, seconds: 1 };
    expect([auditSentence(run), exitCodeOf(run)]).toEqual(["Stopped", 3]);
  });

  it("refuses what is no journal", async () => {
    const empty = file("empty");
    mkdirSync(empty);
    expect(await refusalOf(["audit", empty])).toMatchSnapshot();
  });

  it("escapes a journal's text in HTML", () => {
    expect(escaped('<b a="&">')).toBe("&lt;b a=&quot;&amp;&quot;&gt;");
    const fault = { rule: "R", what: "<script>", place: null, event: "<script>" };
    const counts = { steps: 1, conforming: 0, invariants: 0, elections: 0, votes: 0 };
    const rest = { entries: 0, committed: 0, restarts: 0, snapshots: 0, received: 0 };
    const report: AuditReport = {
      verdict: "violated",
      gaps: [],
      cluster: "<script>",
      servers: [],
      counts: { ...counts, ...rest },
      actionsExercised: [],
      assumptions: [],
      notCovered: ["<script>"],
      fault,
    };
    expect(auditPage({ report, history: null, seconds: 1 })).not.toContain("<script");
  });
});
