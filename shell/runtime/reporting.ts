/** Connects a server's replica with its transport, and with the clock that measures its cost. */
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { Input, Reporting } from "../driver/driver-io.ts";
import type { LogFunction } from "../interfaces/log.ts";
import type { Transport } from "../interfaces/services.ts";
import { readInitial } from "../outcomes/state-copies.ts";
import type { Digesting } from "../replica/checkpoints.ts";
import { Digester } from "../replica/digester.ts";
import { rangeDigesting } from "../replica/range-digester.ts";
import type { StoredReplica } from "../replica/stored-replica.ts";

interface Options<S, R> {
  readonly stateMachine: StateMachine<S, R>;
  readonly digest?: ((state: S) => string | Iterable<string>) | false;
  readonly ignoresUnknownCommands?: boolean;
}

interface Wiring<S, R> {
  readonly offer: (input: Input<S, R>) => boolean;
  readonly log: LogFunction;
  readonly isCancelled: () => boolean;
  readonly stored: StoredReplica<S, R> | undefined;
}

/** Undefined if the transport carries no reports. */
export function reportingOf<S, R>(
  options: Options<S, R>,
  { report, introduces }: typeof Transport.Service,
  wiring: Wiring<S, R>,
): Reporting<S> | undefined {
  const { stateMachine } = options;
  const { log } = wiring;
  const { version } = stateMachine;
  if (version !== undefined && (version !== versionOf(stateMachine) || report === undefined)) {
    const why = report ? "it is no whole number from 0" : "the transport has no `report`";
    log("error", "machine-version", `ignores the \`version\` of its machine: ${why}`);
  }
  if (report === undefined) return undefined;
  return {
    send: report,
    digesting: digestingOf(options, wiring),
    mayMeetEarlierReleases: introduces === true,
    keepsPlainSnapshots: options.ignoresUnknownCommands === true,
  };
}

function digestingOf<S, R>(
  { stateMachine, digest }: Options<S, R>,
  { offer, log, isCancelled, stored }: Wiring<S, R>,
): Digesting<S> | null {
  if (digest === false) return null;
  if (stored)
    return rangeDigesting(stored, log, (digested) => offer({ kind: "digested", digested }));
  const textOf = (state: S): Iterable<string> => {
    if (digest === undefined) return snapshotParts(stateMachine, state);
    const text = digest(state);
    return typeof text === "object" && Symbol.iterator in Object(text) ? text : [text as string];
  };
  const method = digest ? { digest: String(digest) } : { snapshot: versionOf(stateMachine) };
  const initial = readInitial(stateMachine);
  const digester = new Digester({
    textOf,
    method,
    initial,
    restoreInitial: () => stateMachine.restore(stateMachine.snapshot(initial)),
    log,
    isCancelled,
  });
  return {
    scheme: () => digester.scheme,
    isBinding: digest !== undefined,
    begin: ({ index, state }) =>
      digester.digest(state, (made) => offer({ kind: "digested", digested: { index, ...made } })),
  };
}
