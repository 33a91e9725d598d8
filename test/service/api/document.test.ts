import { execFile } from "node:child_process";
import { promisify } from "node:util";
import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { openApi } from "../../../service/api/document.ts";
import {
  curlOf,
  EXAMPLE_PEER,
  EXAMPLE_URL,
  type Example,
  examples,
} from "../../../service/api/examples.ts";
import { type Operation, operations } from "../../../service/api/operations.ts";
import { PROBLEMS } from "../../../service/api/problem.ts";
import { committing, host } from "./host.ts";

it("the OpenAPI document has every operation, and defines all that it refers to", () => {
  const document = JSON.parse(JSON.stringify(openApi()));
  const described = Object.values(document.paths).flatMap((path) => Object.values(path as object));
  const count = Object.values(operations).flatMap((group) => Object.keys(group)).length;
  expect(described).toHaveLength(count);
  const references = [...JSON.stringify(document).matchAll(/"\$ref":"#\/([^"]+)"/g)];
  expect(references.length).toBeGreaterThan(count);
  for (const [, path = ""] of references) {
    const target = path.split("/").reduce((at, name) => at?.[name], document);
    expect(target, path).toBeDefined();
  }
});

it("the OpenAPI document says for every operation how it can fail", () => {
  const get = openApi().paths["/v1/kv/{key}"]?.["get"] as { responses: Record<string, unknown> };
  const statuses = new Set(Object.values(PROBLEMS).map(({ status }) => String(status)));
  expect(Object.keys(get.responses).sort()).toEqual(["200", ...statuses].sort());
});

/** The matcher for a documented response: `...` matches anything. */
function expected(answer: unknown): unknown {
  if (answer === "...") return expect.anything();
  if (Array.isArray(answer)) return answer.map(expected);
  if (typeof answer !== "object" || answer === null) return answer;
  return Object.fromEntries(Object.entries(answer).map(([name, it]) => [name, expected(it)]));
}

it("the examples of the API answer as the page says, with curl", async () => {
  const { server } = committing();
  const snapshot = { lastIndex: 120, lastTerm: 1, configuration: {} as never };
  const peers = [
    { id: "n2", matchIndex: 119, mode: "replicate" as const },
    { id: "n3", matchIndex: 120, mode: "replicate" as const },
  ];
  const at = { commitIndex: 120, appliedIndex: 120, peers };
  const status = Effect.map(server.status, (it) => ({ ...it, ...at }));
  const { api, close } = await host(
    { ...server, status, takeSnapshot: Effect.succeed(snapshot) },
    {
      knownAddresses: new Map([["n1", { peer: EXAMPLE_PEER, client: EXAMPLE_URL }]]),
      disk: () => ({ log: 28848, snapshots: 0 }),
      events: () => examples.cluster.events.answer.events,
    },
  );
  for (const [tag, group] of Object.entries(examples)) {
    for (const [name, example] of Object.entries<Example>(group)) {
      const known = operations[tag as keyof typeof operations] as Record<string, Operation>;
      const command = curlOf(known[name] as Operation, example);
      const { stdout } = await promisify(execFile)("sh", [
        "-c",
        command.replace("curl", "curl -s").replace(EXAMPLE_URL, api.url),
      ]);
      const { answer } = example;
      if (typeof answer !== "string") expect(JSON.parse(stdout), command).toEqual(expected(answer));
      else for (const part of answer.split("...")) expect(stdout, command).toContain(part.trim());
    }
  }
  await close();
});
