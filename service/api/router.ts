/** Finds the operation that a request asks for, and its handler. */
import { clusterHandlers } from "./cluster-handlers.ts";
import { forwarding, type Named } from "./forwarding.ts";
import type { Handler } from "./handler.ts";
import { keysHandlers } from "./keys-handlers.ts";
import { type Operation, operations } from "./operations.ts";
import { Problem } from "./problem.ts";
import { systemHandlers } from "./system-handlers.ts";

/** An operation, and the parameters that a path gives it. */
export interface Match {
  readonly operation: Operation;
  readonly handler: Handler<Operation>;
  readonly params: Readonly<Record<string, string>>;
  /** Its name in metrics, such as `GET /v1/kv/:key`. */
  readonly label: string;
}

interface Route extends Omit<Match, "params"> {
  readonly parts: readonly string[];
  /** The name of the parameter in each part; null where the part is fixed. */
  readonly names: readonly (string | null)[];
}

const HANDLERS: Readonly<Record<string, object>> = {
  keys: keysHandlers,
  cluster: clusterHandlers,
  system: systemHandlers,
};

const ALL: readonly Named[] = Object.entries(operations).flatMap(([tag, group]) =>
  Object.entries<Operation>(group).map(([name, operation]) => {
    const handler = (HANDLERS[tag] as Readonly<Record<string, Handler<Operation>>>)[name];
    return { name: `${tag}.${name}`, operation, handler: handler as Handler<Operation> };
  }),
);
const BY_NAME = new Map(
  ALL.filter(({ operation }) => typeof operation.answer !== "string").map((it) => [it.name, it]),
);

/** The operation of this name that other servers may ask for; undefined if there is none. */
export function named(name: string): Named | undefined {
  return BY_NAME.get(name);
}

const ROUTES = ALL.map((it): Route => {
  const { operation, handler } = it;
  const parts = operation.path.split("/");
  const names = parts.map((part) => (part.startsWith(":") ? part.slice(1) : null));
  const label = `${operation.method} ${operation.path}`;
  return { operation, parts, names, label, handler: operation.byLeader ? forwarding(it) : handler };
});
const BY_LENGTH = Map.groupBy(ROUTES, ({ parts }) => parts.length);

/**
 * The operation of a method and a path without its query, or the problem if there is none. Each
 * part of the path is decoded by itself, so that `%2F` belongs to its part.
 */
export function find(asked: string, path: string): Match | Problem {
  // The answer is the same, and Node leaves its body out.
  const method = asked === "HEAD" ? "GET" : asked;
  const parts = path.split("/");
  const candidates = BY_LENGTH.get(parts.length) ?? [];
  for (const route of candidates) {
    if (route.operation.method === method && fits(route, parts)) return matched(route, parts);
  }
  const routes = candidates.filter((route) => fits(route, parts));
  if (routes.length === 0) {
    const advice = path.startsWith("/v1/kv/") ? ": write %2F for each / of a key" : "";
    return new Problem({ code: "not-found", detail: `no path ${path}${advice}` });
  }
  const allowed = routes
    .map(({ operation }) => (operation.method === "GET" ? "GET, HEAD" : operation.method))
    .join(", ");
  const detail = `${path} takes ${allowed}, not ${asked}`;
  return new Problem({ code: "method-not-allowed", detail, allow: allowed });
}

function fits({ parts, names }: Route, given: readonly string[]): boolean {
  return parts.every((part, at) => names[at] !== null || part === given[at]);
}

function matched(
  { operation, handler, names, label }: Route,
  given: readonly string[],
): Match | Problem {
  const params: Record<string, string> = {};
  for (let at = 0; at < names.length; at++) {
    const [name, text] = [names[at], given[at] as string];
    if (typeof name !== "string") continue;
    try {
      params[name] = text.includes("%") ? decodeURIComponent(text) : text;
    } catch {
      const detail = `path: ${text} is not percent-encoded UTF-8`;
      return new Problem({ code: "malformed", detail });
    }
  }
  return { operation, handler, params, label };
}
