/** The public interface of a checkout as lists of facts. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as ModelChecker from "quorate/model-checker";
import {
  type Checkout,
  entriesOf,
  freePort,
  importEntry,
  memberAt,
  output,
  serve,
  urlOf,
} from "./checkout.ts";

/** The values that each package entry exports at run time. */
export async function exportFacts(checkout: Checkout): Promise<string[]> {
  const facts: string[] = [];
  for (const entry of entriesOf(checkout).keys()) {
    const values = Object.entries(await importEntry<object>(checkout, entry));
    facts.push(...values.map(([name, value]) => `${entry} ${name}: ${typeof value}`));
  }
  return facts;
}

/** Commands, positional arguments, flags and their choices, as `--help` lists them. */
export async function commandFacts(checkout: Checkout, words: string[] = []): Promise<string[]> {
  const help = await output(checkout, [...words, "--help"]);
  const rows = (title: string): string[] =>
    new RegExp(`^${title}\n((?: .*\n)*)`, "m").exec(help)?.[1]?.match(/(?<=^ {2})\S.*/gm) ?? [];
  const command = ["quorate", ...words].join(" ");
  const facts = rows("ARGUMENTS").map(
    (row, at) => `${command} argument ${at + 1}${row.endsWith("(optional)") ? ": optional" : ""}`,
  );
  for (const row of rows(words.length === 0 ? "GLOBAL FLAGS" : "FLAGS")) {
    const usage = row.split("  ")[0]!.split(/,? /);
    const value = usage.find((word) => !word.startsWith("-"));
    const listed = /\(choices: (.*?)\)/.exec(row)?.[1]?.split(", ");
    const choices = listed ?? (value?.includes("|") ? value.split("|") : []);
    const negated = row.match(/(?<=\(off: )[\w-]+/) ?? [];
    for (const flag of [...usage.filter((word) => word.startsWith("-")), ...negated]) {
      facts.push(`${command} ${flag}: ${value === undefined ? "switch" : "value"}`);
      facts.push(...choices.map((choice) => `${command} ${flag}<${choice}>`));
    }
  }
  for (const row of rows("SUBCOMMANDS")) {
    facts.push(...(await commandFacts(checkout, [...words, row.split(" ")[0]!])));
  }
  return [command, ...facts];
}

/** The names of scopes and seeded bugs, and the value of `defaultBounds`. */
export async function nameFacts(checkout: Checkout): Promise<string[]> {
  const { defaultBounds } = await importEntry<typeof ModelChecker>(
    checkout,
    "quorate/model-checker",
  );
  const names = async (what: string, ...args: string[]): Promise<string[]> => {
    const list: { name: string }[] = JSON.parse(await output(checkout, [...args, "--json"]));
    return list.map(({ name }) => `${what} ${name}`);
  };
  return [
    ...(await names("scope", "scopes")),
    ...(await names("bug", "check", "--bug")),
    ...Object.entries(defaultBounds).map(([name, value]) => `defaultBounds.${name}: ${value}`),
  ];
}

interface Schema {
  readonly $ref?: string;
  readonly properties?: Record<string, Schema>;
  readonly items?: Schema;
  readonly anyOf?: Schema[];
}
interface Body {
  readonly content?: Record<string, { schema?: Schema }>;
}
interface Operation {
  readonly parameters?: { name: string; in: string }[];
  readonly requestBody?: Body;
  readonly responses: Record<string, Body>;
}
interface OpenApi {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { schemas: Record<string, Schema> };
}

/** HTTP routes with parameters and body fields, from the OpenAPI document of a running server. */
export async function routeFacts(checkout: Checkout): Promise<string[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const port = await freePort();
  await using _server = await serve(checkout, "n1", port, [
    "--data-dir",
    folder.path,
    "--members",
    memberAt("n1", port),
  ]);
  const response = await fetch(`${urlOf(port)}/openapi.json`);
  const { paths, components } = (await response.json()) as OpenApi;
  const fields = (path: string, { $ref, properties, items, anyOf }: Schema = {}): string[] => [
    path,
    ...($ref ? fields(path, components.schemas[$ref.split("/").at(-1)!]) : []),
    ...Object.entries(properties ?? {}).flatMap(([name, it]) => fields(`${path}.${name}`, it)),
    ...(items ? fields(`${path}[]`, items) : []),
    ...(anyOf ?? []).flatMap((it) => fields(path, it)),
  ];
  const body = (path: string, { content = {} }: Body = {}): string[] =>
    Object.values(content).flatMap(({ schema }) => fields(path, schema));
  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, { parameters = [], requestBody, responses }]) => {
      const route = `${method.toUpperCase()} ${path}`;
      return [
        route,
        ...parameters.map(
          ({ in: place, name }) =>
            `${route} ${place} ${place === "header" ? name.toLowerCase() : name}`,
        ),
        ...body(`${route} request`, requestBody),
        ...body(`${route} response`, responses["200"]),
      ];
    }),
  );
}
