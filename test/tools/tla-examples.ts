/**
 * `npm run tla:examples -- FOLDER [NAME...] [--max-seconds N] [--without-liveness]`: checks the
 * small models in a checkout of github.com/tlaplus/Examples, or those with one of the names in
 * their path, and compares each verdict and count with the manifest. Exits with 1 if one is wrong.
 */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { EXIT } from "../../cli/common/exit-codes.ts";
import { type Comparison, compare, type PublishedModel, smallModels } from "./published-models.ts";

const USAGE = `Name a checkout of https://github.com/tlaplus/Examples:
  npm run tla:examples -- FOLDER [NAME...] [--max-seconds N] [--without-liveness]
`;
const MAIN = fileURLToPath(new URL("../../cli/main.ts", import.meta.url));

/** The number of states in a walk of TLC's `-simulate`. */
const WALK_DEPTH = 100;

function check(checkout: string, model: PublishedModel, flags: readonly string[]): Comparison {
  const { module, path, mode } = model;
  const walks =
    typeof mode === "string"
      ? []
      : ["--simulate", "--seed=1", `--walks=${mode.simulate.traceCount}`, `--depth=${WALK_DEPTH}`];
  const words = ["tla", "check", module, "--config", path, "--json", ...walks, ...flags];
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...words], {
    cwd: checkout,
    encoding: "utf8",
    maxBuffer: 2 ** 30,
  });
  if (stdout.startsWith("{")) return compare(model, JSON.parse(stdout));
  const detail = stderr.trim().replace(/\s+/g, " ");
  if (status === EXIT.usage) return { outcome: "refused", detail };
  return { outcome: "WRONG", detail: `ends with ${status ?? signal}: ${detail}` };
}

function main(): number {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      "max-seconds": { type: "string", default: "300" },
      "without-liveness": { type: "boolean", default: false },
    },
  });
  const [checkout, ...names] = positionals;
  const isNamed = ({ path }: PublishedModel): boolean =>
    names.length === 0 || names.some((name) => path.includes(name));
  const models = checkout === undefined ? [] : smallModels(checkout).filter(isNamed);
  if (checkout === undefined || models.length === 0) {
    process.stderr.write(checkout === undefined ? USAGE : `No small model matches. ${USAGE}`);
    return EXIT.usage;
  }
  const without = values["without-liveness"] ? ["--without-liveness"] : [];
  const flags = [`--max-seconds=${values["max-seconds"]}`, ...without];
  const totals = { agrees: 0, refused: 0, timeout: 0, WRONG: 0 };
  for (const model of models) {
    const started = performance.now();
    const { outcome, detail } = check(checkout, model, flags);
    totals[outcome] += 1;
    const time = `${((performance.now() - started) / 1000).toFixed(1)} s`.padStart(8);
    const name = model.path.replace("specifications/", "");
    console.log(`${outcome.padEnd(7)} ${time}  ${name}  ${detail.replace(/\s+/g, " ")}`);
  }
  console.log(
    `${totals.agrees} of ${models.length} agree${without.length > 0 ? " without liveness" : ""}: ` +
      `${totals.refused} refused, ${totals.timeout} timed out, ${totals.WRONG} wrong`,
  );
  return totals.WRONG > 0 ? EXIT.violated : EXIT.ok;
}

process.exitCode = main();
