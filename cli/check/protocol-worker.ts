/** Checks a user's protocol in a worker, which can be killed if the user's code never returns. */
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
import { normalizeProtocol } from "../../model-checker/protocol/deprecated-spellings.ts";
import { formatCounterexample } from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import {
  checkProtocol,
  type ProtocolResult,
} from "../../model-checker/protocol-check/check-protocol.ts";
import {
  checkProtocolUnbounded,
  type UnboundedProtocolResult,
  verifyProtocolCertificate,
} from "../../model-checker/protocol-check/check-unbounded.ts";
import type {
  ProtocolOptions,
  ProtocolStatus,
} from "../../model-checker/protocol-check/options.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import type { CertificateResult } from "../../model-checker/unbounded/run-verification.ts";
import { answerRequests } from "../common/workers.ts";
import { loadProtocol, locatedIn } from "./protocol-file.ts";

type AnyResult = ProtocolResult<unknown, unknown, unknown, unknown>;

export interface ProtocolRequest {
  readonly file: string;
  /** From flags. They override the file's bounds. */
  readonly bounds: ProtocolBounds;
  readonly options: Omit<ProtocolOptions, "signal" | "onProgress" | "onCall">;
  /** Which search to run, or the certificate to verify. */
  readonly mode: "bounded" | "unbounded" | { readonly certificate: Certificate };
  /** In shared memory: the number of the running function or 0, a count of calls, a stop flag. */
  readonly running: Int32Array;
}

export interface ProtocolOutcome {
  readonly bounds: ProtocolBounds;
  readonly result:
    | AnyResult
    | UnboundedProtocolResult<unknown, unknown, unknown, unknown>
    | CertificateResult;
  readonly counterexample: readonly string[];
  readonly hasSymmetry: boolean;
}

/** The status of the search, or the name of a function's number. */
export type ProtocolProgress =
  | { readonly status: ProtocolStatus }
  | { readonly number: number; readonly name: string };

async function check(
  { file, bounds: given, options, mode, running }: ProtocolRequest,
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
  const hooks = {
    signal: controller.signal,
    onCall,
    onProgress: (status: CheckStatus) => send({ status: { hint: null, ...status } }),
  };
  const { reduce: _, exact: __, ...limits } = options;
  const result = await (mode === "bounded"
    ? checkProtocol(protocol, bounds, { ...options, ...hooks })
    : mode === "unbounded"
      ? checkProtocolUnbounded(protocol, bounds, { ...limits, ...hooks })
      : verifyProtocolCertificate(protocol, bounds, mode.certificate, { ...limits, ...hooks }));
  const violation = "violation" in result ? result.violation : null;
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
  { steps, again }: NonNullable<AnyResult["violation"]>,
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
