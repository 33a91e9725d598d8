/**
 * Checks somebody's own protocol on a thread: what never ends there can still be ended. It tells
 * how far it is, and at last what it found.
 */
import { isMainThread, parentPort, workerData } from "node:worker_threads";
import type { AnyProtocol } from "../../model-checker/engine/auxiliary-state.ts";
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
import { loadProtocol, refusalOf } from "./protocol-file.ts";

/** What the thread is told. */
export interface ProtocolRequest {
  readonly file: string;
  /** What the command line says of them; the file says the rest. */
  readonly bounds: ProtocolBounds;
  readonly options: Omit<ProtocolOptions, "signal" | "onProgress" | "onCall">;
  /** Shared: the number of the function that runs, or 0; how many have run; and 1 for a stop. */
  readonly running: Int32Array;
}

/** What was found. */
export interface ProtocolFinding {
  readonly bounds: ProtocolBounds;
  readonly result: ProtocolResult<unknown, unknown, unknown, unknown>;
  /** The way to the violation, in lines. */
  readonly story: readonly string[];
  readonly isAlike: boolean;
}

/** What the thread tells. */
export type ProtocolResponse =
  | { readonly kind: "progress"; readonly status: ProtocolStatus }
  /** From now on, this number means that function. */
  | { readonly kind: "function"; readonly number: number; readonly name: string }
  | { readonly kind: "found"; readonly finding: ProtocolFinding }
  /** The user made a mistake; or else it is a fault of this program. */
  | { readonly kind: "failed"; readonly why: string; readonly isRefusal: boolean };

async function check(
  { file, bounds: given, options, running }: ProtocolRequest,
  controller: AbortController,
  tell: (news: ProtocolResponse) => void,
): Promise<ProtocolFinding> {
  const numbers = new Map<string, number>();
  const onCall = (name: string | null): void => {
    // A message would be heard only after the slice.
    if (running[2] === 1) controller.abort();
    running[1] = (running[1] ?? 0) + 1;
    let number = name === null ? 0 : numbers.get(name);
    if (number === undefined && name !== null) {
      number = numbers.size + 1;
      numbers.set(name, number);
      tell({ kind: "function", number, name });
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
    onProgress: (status) => tell({ kind: "progress", status }),
  });
  const { violation } = result;
  const story = violation === null ? [] : storyIn(file, protocol, violation);
  return { bounds, result, story, isAlike: protocol.alike !== undefined };
}

/** The way to a violation. If a step throws, the last line says where in `file`. */
function storyIn(
  file: string,
  protocol: AnyProtocol,
  { steps, again }: NonNullable<ProtocolFinding["result"]["violation"]>,
): readonly string[] {
  const thrown: string[] = [];
  const step: AnyProtocol["step"] = (...question) => {
    try {
      return protocol.step(...question);
    } catch (error) {
      thrown.push(refusalOf(error, file).why);
      return null;
    }
  };
  return formatCounterexample({ ...protocol, step }, steps, again).concat(thrown);
}

if (!isMainThread && parentPort !== null) {
  const port = parentPort;
  const quest = workerData as ProtocolRequest;
  const controller = new AbortController();
  port.on("message", () => controller.abort());
  const tell = (news: ProtocolResponse): void => port.postMessage(news);
  await check(quest, controller, tell).then(
    (finding) => tell({ kind: "found", finding }),
    (error: unknown) => tell({ kind: "failed", ...refusalOf(error, quest.file) }),
  );
  port.close();
}
