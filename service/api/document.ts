/** The description of the API, for programs (OpenAPI 3.1) and as a page for people. */
import * as JsonSchema from "effect/JsonSchema";
import * as Schema from "effect/Schema";
import { escaped } from "../../lib/text/html.ts";
import { pageOf } from "./cluster-page.ts";
import { curlOf, type Example, examples } from "./examples.ts";
import { type Operation, operations, ProblemDetails } from "./operations.ts";
import { PROBLEMS } from "./problem.ts";

interface Described {
  readonly tag: string;
  readonly name: string;
  /** With `{key}` for a parameter. */
  readonly path: string;
  readonly operation: Operation;
}

const ALL: readonly Described[] = Object.entries(operations).flatMap(([tag, group]) =>
  Object.entries<Operation>(group).map(([name, operation]) => {
    return { tag, name, path: operation.path.replace(/:(\w+)/g, "{$1}"), operation };
  }),
);

/** Schemas that are shared by name go to `components`. */
const shared: Record<string, object> = {};

function schemaOf(schema: Schema.Constraint): object {
  const { dialect, schema: own, definitions } = Schema.toJsonSchemaDocument(schema);
  const document = JsonSchema.toMultiDocumentOpenApi3_1({ dialect, schemas: [own], definitions });
  Object.assign(shared, document.definitions);
  return document.schemas[0];
}

function parametersOf({ path, query, inSession }: Operation): readonly object[] {
  const schema = { type: "string" };
  const inPath = [...path.matchAll(/:(\w+)/g)].map(([, name]) => {
    return { name, in: "path", required: true, schema };
  });
  const inQuery = Object.entries(query?.fields ?? {}).map(([name, field]) => {
    return { name, in: "query", required: false, schema: schemaOf(field) };
  });
  const description = "`CLIENT.SEQUENCE` of a session: sent twice, the command takes effect once.";
  const header = { name: "Idempotency-Key", in: "header", required: false, description, schema };
  return [...inPath, ...inQuery, ...(inSession ? [header] : [])];
}

const FAILURES = Map.groupBy(Object.entries(PROBLEMS), ([, { status }]) => `${status}`);

/** One description for each status that a problem can have. */
function problemResponses(): object {
  const content = { "application/problem+json": { schema: schemaOf(ProblemDetails) } };
  return Object.fromEntries(
    [...FAILURES].map(([status, problems]) => {
      const description = problems
        .map(([code, { meaning }]) => `\`${code}\`: ${meaning}.`)
        .join(" ");
      return [status, { description, content }];
    }),
  );
}

const failures = Object.fromEntries(
  [...FAILURES.keys()].map((status) => [status, { $ref: `#/components/responses/${status}` }]),
);

function described({ tag, name, operation }: Described): object {
  const { role, about, body, answer } = operation;
  const [type, schema] =
    typeof answer === "string"
      ? [answer, { type: "string" }]
      : ["application/json", schemaOf(answer)];
  return {
    tags: [tag],
    operationId: `${tag}.${name}`,
    description: `${about} Role: ${role ?? "none"}.`,
    security: role === null ? [] : [{ token: [] }],
    parameters: parametersOf(operation),
    ...(body && { requestBody: { content: { "application/json": { schema: schemaOf(body) } } } }),
    responses: { 200: { description: "Done", content: { [type]: { schema } } }, ...failures },
  };
}

/** Not at the start, of which it would take a tenth, and only once, because anybody may ask. */
function onDemand<A>(make: () => A): () => A {
  let made: A | undefined;
  return () => (made ??= make());
}

export const openApi = onDemand(() => {
  const responses = problemResponses();
  const paths: Record<string, Record<string, object>> = {};
  for (const it of ALL) {
    paths[it.path] = { ...paths[it.path], [it.operation.method.toLowerCase()]: described(it) };
  }
  return {
    openapi: "3.1.0",
    info: { title: "quorate", version: "1" },
    tags: Object.keys(operations).map((name) => ({ name })),
    paths,
    components: {
      schemas: shared,
      responses,
      securitySchemes: { token: { type: "http", scheme: "bearer" } },
    },
  } as const;
});

/** Characters of an answer that still fits on a line. */
const MAX_LINE = 90;

function answerText(answer: unknown): string {
  if (typeof answer === "string") return answer;
  const line = JSON.stringify(answer);
  const text = line.length > MAX_LINE ? JSON.stringify(answer, null, 2) : line;
  return text.replaceAll('"..."', "...");
}

function section(operation: Operation, example: Example): string {
  const { method, path, about, role, query, inSession } = operation;
  const text = escaped(about).replace(/`([^`]*)`/g, "<code>$1</code>");
  const more = [
    ...(query ? [`Query: ${Object.keys(query.fields).join(", ")}.`] : []),
    ...(inSession ? ["Takes <code>Idempotency-Key</code>."] : []),
    role === null ? "Needs no token." : `Role: ${role}.`,
  ];
  return [
    `<h2>${method} ${path.replace(/:(\w+)/g, "{$1}")}</h2><p>${text} ${more.join(" ")}</p>`,
    `<div class="panel"><pre><b>${escaped(curlOf(operation, example))}</b></pre>`,
    `<pre>${escaped(answerText(example.answer))}</pre></div>`,
  ].join("");
}

/** The page with an example of each operation. */
export const documentPage = onDemand(() =>
  pageOf(
    "quorate: API",
    [
      `<header><h1>API</h1><nav class="soft"><a href="/">Cluster</a></nav></header>`,
      '<p>If your servers have tokens, add <code>-H "authorization: Bearer $TOKEN"</code>. ',
      'Programs find every field in <a href="/openapi.json">openapi.json</a>.</p>',
      ...Object.entries(examples).flatMap(([tag, group]) => {
        const known = operations[tag as keyof typeof operations] as Record<string, Operation>;
        return Object.entries<Example>(group).map(([name, example]) =>
          section(known[name] as Operation, example),
        );
      }),
    ].join("\n"),
  ),
);
