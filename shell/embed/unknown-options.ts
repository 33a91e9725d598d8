/**
 * Warnings for options that have no effect, such as a misspelt `tls`. They are no errors, because
 * programs that work may pass more than the options.
 */
import { kernelConfig } from "../../kernel/index.ts";
import type { SnapshotPolicy } from "../driver/snapshot-policy.ts";
import { logFunctionOf, warningLogger } from "../interfaces/log.ts";
import { defaultTiming } from "../interfaces/timers.ts";
import type { ServerOptions } from "../runtime/make-server.ts";
import { defaultLimits, type TlsOptions } from "../transport/options.ts";
import type { SimpleOptions, StartOptions } from "./options.ts";

/** The compiler checks that no name of `T` is missing. */
const namesOf = <T>(names: Record<keyof T, number>): readonly string[] => Object.keys(names);

const COMMON = {
  ...{ id: 0, kernel: 0, timing: 0, snapshots: 0, maxRequests: 0, maxArrivals: 0 },
  ...{ onApplied: 0, onLeader: 0, logger: 0, forwardProposals: 0 },
  ...{ digest: 0, ignoresUnknownCommands: 0 },
};
const SERVER = { ...COMMON, stateMachine: 0, peers: 0 };
type General = StartOptions<never, never>;

/** The names of the options of `serverLayer`, and of the two forms of `startServer`. */
const FORMS = {
  layer: namesOf<ServerOptions<never, never>>(SERVER),
  general: namesOf<General>({ ...SERVER, storage: 0, transport: 0, journal: 0 }),
  simple: namesOf<SimpleOptions<never> & Pick<General, "journal">>({
    ...COMMON,
    ...{ cluster: 0, members: 0, dataDir: 0, machine: 0, tls: 0, join: 0, journal: 0 },
    ...{ listen: 0, limits: 0 },
  }),
};

const NESTED: Readonly<Record<string, readonly string[]>> = {
  kernel: Object.keys(kernelConfig("any")),
  limits: Object.keys(defaultLimits),
  timing: Object.keys(defaultTiming),
  snapshots: namesOf<SnapshotPolicy>({ every: 0, expansion: 0, trailing: 0, maxLogChars: 0 }),
  tls: namesOf<TlsOptions>({ ca: 0, cert: 0, key: 0 }),
};

/** Logs each unknown option; as a process warning if there is no logger. */
export function warnOfUnknownOptions(
  options: Pick<General, "id" | "logger">,
  form: keyof typeof FORMS,
): void {
  const log = logFunctionOf(options.id, options.logger ?? warningLogger);
  const check = (given: unknown, known: readonly string[], prefix: string): void => {
    if (typeof given !== "object" || given === null) return;
    for (const [name, value] of Object.entries(given)) {
      const option = prefix + name;
      if (known.includes(name)) {
        if (Object.hasOwn(NESTED, option)) check(value, NESTED[option] ?? [], `${option}.`);
      } else if (value !== undefined) {
        const text = `ignores the unknown option ${option}: it knows ${known.join(", ")}`;
        log("warn", "unknown-option", text, { option });
      }
    }
  };
  check(options, FORMS[form], "");
}
