/** `quorate scopes`: the named scopes, with what each is for and its bounds. */
import * as Command from "effect/cli/Command";
import * as Effect from "effect/Effect";
import { scopes } from "../../model-checker/raft/model/scopes.ts";
import { boundsPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { wrapped } from "../../text/format.ts";
import { switchFlag } from "../common/flags.ts";
import { jsonText } from "../common/json.ts";
import { printLines, screen } from "../common/terminal.ts";

function scopesLines(): readonly string[] {
  return scopes.flatMap(({ name, about, bounds, isLong, prefix, witnesses, canaries }) => [
    `${name}${isLong ? " (large)" : ""}: ${about}`,
    ...boundsPhrases(bounds).map((phrase) => `  ${phrase}`),
    ...Object.entries({ prefix, witnesses, canaries }).flatMap(([label, items]) =>
      items === undefined
        ? []
        : wrapped(`${label}: ${items.join("; ")}`, 2, screen(false).width, 2),
    ),
  ]);
}

const parameters = { json: switchFlag("json", "Print them as one JSON array") };

export const command = Command.make("scopes", parameters, ({ json }) =>
  Effect.sync(() => printLines(json ? [jsonText(scopes)] : scopesLines())),
).pipe(Command.withDescription("List the named scopes with their bounds, witnesses and canaries"));
