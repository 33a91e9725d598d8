/** Checks a user's protocol in a worker, which can be killed if the user's code never returns. */
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import { normalizeProtocol } from "../../model-checker/protocol/deprecated-spellings.ts";
import { formatCounterexample } from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import {
  checkProtocol,
  type ProtocolResult,
} from "../../model-checker/protocol-check/check-protocol.ts";
import type {
  ProtocolOptions,
  ProtocolStatus,
} from "../../model-checker/protocol-check/options.ts";
import { answerRequests } from "../common/workers.ts";
import { loadProtocol, locatedIn } from "./protocol-file.ts";

export interface ProtocolRequest {
  readonly file: string;
  /** From flags. They override the file's bounds. */
  readonly bounds: ProtocolBounds;
  readonly options: Omit<ProtocolOptions, "signal" | "onProgress" | "onCall">;
  /** In shared memory: the number of the running function or 0, a count of calls, a stop flag. */
  readonly running: Int32Array;
}

export interface ProtocolOutcome {
  readonly bounds: ProtocolBounds;
  readonly result: ProtocolResult<unknown, unknown, unknown, unknown>;
  readonly counterexample: readonly string[];
  readonly hasSymmetry: boolean;
}

/** The status of the search, or the name of a function's number. */
export type ProtocolProgress =
  | { readonly status: ProtocolStatus }
  | { readonly number: number; readonly name: string };

async function check(
  { file, bounds: given, options, running }: ProtocolRequest,
  signal: AbortSignal,
  send: (progress: ProtocolProgress) => void,
): Promise<ProtocolOutcome> {
  const controller = new AbortController();
  signal.addEventListener("abort", () => controller.abort());
  const numbers = new Map<string, number>();
  const onCall = (name: string | null): void => {
    // An abort message would arrive only when the search yields.
    if (running[2] === 1) controller.abort();
    running[1] = (running[1] ?? 0) + 1;
    let number = name === null ? 0 : numbers.get(name);
    if (number === undefined && name !== null) {
      number = numbers.size + 1;
      numbers.set(name, number);
      send({ number, name });
    }
    running[0] = number ?? 0;
  };
  onCall("the file itself");
  const { protocol, bounds: own } = await loadProtocol(file);
  onCall(null);
  const bounds = { ...own, ...given };
  const result = await checkProtocol(protocol, bounds, {
    ...options,
    signal: controller.signal,
    onCall,
    onProgress: (status) => send({ status }),
  });
  const { violation } = result;
  const counterexample = violation === null ? [] : counterexampleLines(file, protocol, violation);
  return {
    bounds,
    result,
    counterexample,
    hasSymmetry: normalizeProtocol(protocol).symmetry !== undefined,
  };
}

/** If a step throws, the last line says where in `file`. */
function counterexampleLines(
  file: string,
  protocol: AnyProtocol,
  { steps, again }: NonNullable<ProtocolOutcome["result"]["violation"]>,
): readonly string[] {
  const thrown: string[] = [];
  const step: AnyProtocol["step"] = (...question) => {
    try {
      return protocol.step(...question);
    } catch (error) {
      thrown.push(locatedIn(file, error).message);
      return null;
    }
  };
  return formatCounterexample({ ...protocol, step }, steps, again).concat(thrown);
}

answerRequests<ProtocolRequest, ProtocolOutcome, ProtocolProgress>((request, signal, send) =>
  check(request, signal, send).catch((error: unknown) => {
    throw locatedIn(request.file, error);
  }),
);
