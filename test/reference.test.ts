/** The reference pages list exactly what the sources define. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type KernelConfig, kernelConfig } from "../kernel/index.ts";
import { initialWorld } from "../model-checker/raft/model/world.ts";
import { replay } from "../model-checker/raft/trace/replay.ts";
import { parseAction } from "../model-checker/raft/trace/schedule.ts";
import { parseTrace, type Trace } from "../model-checker/raft/trace/trace.ts";
import { type Operation, operations } from "../service/api/operations.ts";
import { PROBLEMS } from "../service/api/problem.ts";
import { apiLimits } from "../service/api/server.ts";
import { keyValueLimits } from "../service/machines/key-value-command.ts";
import { FRAME, PROTOCOL_VERSION } from "../shell/transport/frames.ts";
import { defaultLimits } from "../shell/transport/options.ts";
import { blocksOf, rowsUnder } from "./tools/pages.ts";

const read = (path: string) => readFileSync(join(import.meta.dirname, "..", path), "utf8");
const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, it = ""]) => it);
const codeIn = (text = "") => all(text, /`([^`]+)`/g);
const shown = (value: unknown) =>
  typeof value === "number" ? value.toLocaleString("en-US") : String(value ?? "");

/** The rows of a page's tables, without the marks of code. */
const rowsOf = (page: string, first: string) =>
  rowsUnder(read(`docs/${page}.md`).replaceAll("`", ""), first);

test("kernel.md has every field, with its default and its minimum", () => {
  const rows = rowsOf("kernel", "Field");
  const [declaration = ""] = /interface KernelConfig \{[^}]*/.exec(read("kernel/types.ts")) ?? [];
  expect(rows.map(([name]) => name)).toEqual(all(declaration, /readonly (\w+)/g));
  for (const [name = "", usual, minimum] of rows.slice(1)) {
    expect(usual, name).toBe(shown(kernelConfig("n1")[name as keyof KernelConfig]));
    if (minimum === "") continue;
    expect(() => kernelConfig("n1", { [name]: Number(minimum) })).not.toThrow();
    expect(() => kernelConfig("n1", { [name]: Number(minimum) - 1 })).toThrow(name);
  }
});

test("http-api.md has every route, with its role and its parameters", () => {
  const routes = Object.values(operations).flatMap((group) => Object.values<Operation>(group));
  const listed = rowsUnder(read("docs/http-api.md"), "Route");
  expect(listed.map(([route, role, fields]) => [route, role, codeIn(fields)])).toEqual(
    routes.map(({ method, path, role, query, body }) => [
      `\`${method} ${path}\``,
      role ?? "",
      Object.keys({ ...query?.fields, ...body?.fields }),
    ]),
  );
});

test("http-api.md has every error code, with its status", () => {
  expect(rowsOf("http-api", "Code").map((row) => row.slice(0, 3))).toEqual(
    Object.entries(PROBLEMS).map(([code, it]) => [
      code,
      String(it.status),
      "retryAfter" in it ? "yes" : "",
    ]),
  );
});

test("http-api.md has every metric", () => {
  const [ofServer, help = ""] = read("shell/metrics/server-metrics.ts").split("const BY_NAME");
  const metrics = ofServer + read("service/api/metrics.ts");
  const counters = all(help, /^ {2}(\w+): "/gm);
  const defined = [
    ...all(metrics, /"((?:quorate|process)_\w+)"/g),
    ...all(metrics, /^ {2}(\w+): "/gm).map((it) => `quorate_${it}`),
    ...all(metrics, /^ {4}\["(\w+)", /gm).map((it) => `quorate_${it}`),
    ...counters.map((it) => `quorate_${it.replace(/_$/, "_REASON")}_total`),
  ];
  const listed = rowsUnder(read("docs/http-api.md"), "Metric").flatMap(([names]) => codeIn(names));
  expect(listed.sort()).toEqual(defined.sort());
});

test("formats.md has every action and message kind, and its example replays", () => {
  const page = read("docs/formats.md");
  const trace = parseTrace(
    blocksOf(page).find(({ text }) => text.startsWith("quorate trace"))?.text ?? "",
  ) as Trace;
  expect(trace.actions).toHaveLength(4);
  expect(replay(trace).ok).toBe(true);
  // The error for an unknown action lists the known ones.
  const [error] = Object.values(parseAction(initialWorld(trace.bounds), "?"));
  const verbs = rowsOf("formats", "Action").map(([syntax = ""]) => syntax.split(" ")[0]);
  expect(verbs.sort()).toEqual(String(error).split("known are ")[1]?.split(", ").sort());
  const kinds = all(read("kernel/messages.ts"), /kind: "([\w-]+?)(?:-request)?"/g);
  expect(codeIn(/The kinds are([^.]*)/.exec(page)?.[1])).toEqual(kinds);
});

test("the transport's README has every frame type, and the protocol's version", () => {
  const page = read("shell/transport/README.md");
  const spaced = (name: string) => name.replace(/[A-Z]/g, (it) => ` ${it.toLowerCase()}`);
  expect(rowsUnder(page, "Type").map((row) => row.slice(0, 2))).toEqual(
    Object.entries(FRAME).map(([name, type]) => [String(type), spaced(name)]),
  );
  expect(page).toContain(`version ${PROTOCOL_VERSION} of the peer protocol`);
});

test("limits.md has the defaults of its options", () => {
  const defaults: Record<string, unknown> = {
    ...kernelConfig("n1"),
    ...keyValueLimits,
    ...apiLimits,
    ...defaultLimits,
  };
  const rows = rowsOf("limits", "Of");
  expect(rows.length).toBeGreaterThan(5);
  expect(rows.map(([, value]) => value)).toEqual(rows.map(([, , it = ""]) => shown(defaults[it])));
});
