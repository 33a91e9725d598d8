/** Journals that were copied between systems, or that another kernel wrote. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { KERNEL_REVISION } from "../../../../kernel/index.ts";
import { previousRun } from "../../../../shell/journal/journal.ts";
import { quorate } from "../../../cli/run.ts";
import { ENCODINGS } from "../../../lib/text/encodings.ts";
import {
  busyWorkload,
  contentsOf,
  type Files,
  inDirectory,
  journaledCluster,
  rechained,
  withLines,
  write,
} from "./journals.ts";

const sound: Files = await inDirectory((directory) => {
  const { cluster, seal } = journaledCluster(directory, { servers: 3, seed: 5 });
  busyWorkload(cluster, 300, 0.03);
  seal();
  return contentsOf(directory);
});

function audited(files: Files, save = (text: string): Buffer => Buffer.from(text)) {
  return inDirectory((directory) => {
    for (const [name, text] of files) writeFileSync(join(directory, name), save(text));
    return quorate(["audit", directory, "--replay-only"]);
  });
}

/** With an edit in every file of a server, and valid hashes. */
function edited(files: Files, server: string, edit: (text: string) => string): Files {
  const texts = [...files].map(
    ([name, text]) => [name, name.startsWith(server) ? edit(text) : text] as const,
  );
  return rechained(new Map(texts), server);
}

/** As if a kernel with other effects had written all journals. */
function ofKernel(revision: number): Files {
  const edit = (text: string) =>
    text
      .replace(`"kernel":${KERNEL_REVISION}`, `"kernel":${revision}`)
      .replace(/"digest":"[0-3]/g, '"digest":"f');
  return ["n1", "n2", "n3"].reduce((files, server) => edited(files, server, edit), sound);
}

it.each(ENCODINGS)("journals in %s are verified", async (_, save) => {
  expect((await audited(sound, save)).stdout).toMatch(/^Verified/);
});

it("an AppleDouble file is no server", async () => {
  const files = new Map(sound).set("._n1-000001-0001.jsonl", "\0\x05\x16\x07Mac OS X\n");
  expect((await audited(files)).stdout).toMatch(/^Verified: .* of 3 servers/);
});

it.each([
  [KERNEL_REVISION - 1, 3, /^Incomplete.*wrote run 2.*Left out: replay/s],
  [KERNEL_REVISION, 1, /^Violated: Reproducible Step/],
  [KERNEL_REVISION + 1, 2, /Use the quorate that wrote the journal/],
])("other effects of kernel revision %i end with exit code %i", async (revision, code, output) => {
  const ran = await audited(ofKernel(revision));
  expect(ran.stdout + ran.stderr).toMatch(output);
  expect(ran.code).toBe(code);
});

it("steps that are not replayed still show a broken hash chain", async () => {
  const files = withLines(ofKernel(1), "n1-000001-0001.jsonl", (lines) => lines.toSpliced(-2, 1));
  expect((await audited(files)).stdout).toMatch(/^Violated: Hash Chain/);
});

it.each([
  ["Log Matching", /"command":"/g, "$&other"],
  ["Election Safety", /"append-entries-request","from":"/g, "$&other"],
])("steps that are not replayed still show a violation of %s", async (rule, from, to) => {
  const edit = (text: string) => text.replace(/^\{"event".*/gm, (line) => line.replace(from, to));
  expect((await audited(edited(ofKernel(1), "n3", edit))).stdout).toContain(`Violated: ${rule}`);
});

it("a server continues the hashes of a journal with CRLF", () =>
  inDirectory((directory) => {
    write(directory, sound);
    const link = previousRun(directory, "n1");
    write(directory, new Map([...sound].map(([name, it]) => [name, it.replaceAll("\n", "\r\n")])));
    expect(previousRun(directory, "n1")).toEqual(link);
  }));
