/** A file of a user that exports a protocol. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../lib/text/error-message.ts";
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import { ProtocolError } from "../../model-checker/protocol/plain-data.ts";
import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import { withWatchedGlobals } from "../../model-checker/protocol-check/hidden-effects.ts";
import { UsageError } from "../common/exit-codes.ts";
import { importUserModule } from "./user-modules.ts";

interface ProtocolFile {
  readonly protocol: AnyProtocol;
  readonly bounds: ProtocolBounds;
  /** One for each export with a property that `protocol` lacks. */
  readonly gaps: readonly string[];
}

/**
 * The exports `protocol` and `bounds` of `file`.
 * @throws UsageError that names a missing export.
 */
export async function loadProtocol(file: string): Promise<ProtocolFile> {
  if (!existsSync(file)) throw new UsageError("there is no such file");
  const module = (await withWatchedGlobals(() => importUserModule(file)).catch((error: unknown) => {
    const isCommon = /import statement outside a module|Unexpected token 'export'/.test(`${error}`);
    const hint = isCommon ? ' (add "type": "module" to package.json)' : "";
    throw new UsageError(`cannot be loaded: ${String(error)}${hint}`);
  })) as { readonly protocol?: Partial<AnyProtocol>; readonly bounds?: ProtocolBounds };
  const { protocol, bounds = {} } = module;
  if (protocol === undefined) {
    const how = "export const protocol: Protocol<...> = { processes, step, always }";
    throw new UsageError(`exports no protocol: ${how}`);
  }
  const misspelt = Object.keys(module).find((name) => /^bounds?$/i.test(name));
  if (module.bounds === undefined && misspelt !== undefined && misspelt !== "bounds") {
    throw new UsageError(`exports ${misspelt}, which nothing reads: name it bounds`);
  }
  if (module.bounds === undefined && /^const bounds\b/m.test(readFileSync(file, "utf8"))) {
    throw new UsageError("has bounds that nothing reads: write `export const bounds`");
  }
  return { protocol: protocol as AnyProtocol, bounds, gaps: strayProperties(module, protocol) };
}

/** A variant with a seeded bug has the properties of `protocol`, and is no mistake. */
function strayProperties(module: object, protocol: unknown): readonly string[] {
  const checked = propertiesIn(protocol, "protocol");
  return Object.entries(module).flatMap(([exported, value]) => {
    const stray = propertiesIn(value, exported).find(
      ({ name, holds }) => !checked.some((it) => it.name === name || it.holds === holds),
    );
    if (stray === undefined) return [];
    return [`"${stray.name}" of the export ${exported} is not checked: put it into \`protocol\``];
  });
}

/** A property itself, a record of properties, or a protocol. */
function propertiesIn(
  value: unknown,
  name: string,
  depth = 2,
): readonly { readonly name: string; readonly holds: unknown }[] {
  if (typeof value !== "object" || value === null) return [];
  if ("over" in value && "holds" in value) return [{ name, holds: value.holds }];
  if (depth === 0) return [];
  return Object.entries(value).flatMap(([key, it]) => propertiesIn(it, key, depth - 1));
}

/** `error` as a UsageError with its line in `file`, unless it is an internal error. */
export function locatedIn(file: string, error: unknown): Error {
  const stacks = error instanceof Error ? [causeOf(error)?.stack, error.stack] : [];
  const place = stacks
    .flatMap((stack) => stack?.split("\n") ?? [])
    .find((line) => line.includes(urlOf(file)) || line.includes(resolve(file)));
  const isKnown = error instanceof UsageError || error instanceof ProtocolError;
  if (error instanceof Error && place === undefined && !isKnown) return error;
  const line = /:\d+(?=:\d+\)?$)/.exec(place ?? "")?.[0] ?? "";
  const what = messageOf(error);
  return new UsageError(`${file}${line}: ${what}`);
}

function causeOf({ cause }: Error): Error | undefined {
  return cause instanceof Error ? cause : undefined;
}

function urlOf(file: string): string {
  return pathToFileURL(resolve(file)).href;
}
