/** Mistakes in the portable server, written by a model that had not seen `simulateHost`. */
import { expect, it } from "vitest";
import { simulateHost } from "../../../simulator/index.ts";
import { importWith } from "../../host/sources.ts";
import type * as kit from "../../portable/kit.ts";
import mistakes from "./portable-mistakes.json" with { type: "json" };

it.each(mistakes)("$name: $rule", async ({ file, from, to, rule, options }) => {
  const edit = { file, find: from, replace: to };
  const sources = "{portable/*,test/portable/kit}.ts";
  const { startPortable } = await importWith<typeof kit>(sources, "test/portable/kit.ts", edit);
  const running = simulateHost(startPortable, { seed: 1, strict: true, shrink: false, ...options });
  const message = await running.then(
    () => "it passes",
    (error) => error.message,
  );
  expect(message).toMatch(new RegExp(`^${rule}: `));
  expect(message.length).toBeLessThan(50_000);
});
