/**
 * Sees a mistake at the line that throws it. Clients must catch errors, and a web framework turns
 * each into a response, so most mistakes reach no code of ours. Only the debugger of V8 sees them.
 */

import { type Debugger, type Runtime, Session, url } from "node:inspector";
import { runInThisContext } from "node:vm";
import { isMistake } from "../mistakes.ts";

type ThrowWatcher = (mistake: unknown) => void;

const ROOT = new URL("../..", import.meta.url).pathname.replace(/[^\w/]/g, ".");
const ASSERTS =
  /^node:(?:internal\/)?assert|\/node_modules\/(?:chai|expect|vitest|@vitest\/expect)\//;
/** Libraries throw and catch for reasons of their own. */
const LIBRARY = new RegExp(
  `^node:|/node_modules/|${ROOT}(?:dist|host|kernel|lib|shell|simulator|state-machine)/`,
);
/** A pause takes half a millisecond. An event that has more is in a loop, and gets no others. */
const MAX_PAUSES = 100;
const HAND_OVER = "quorate.thrown";
const UNDER_DEBUGGER =
  "applicationProperty cannot see an error that your code catches while a debugger is attached. " +
  "Let the debugger pause on caught exceptions";

/** Runs may overlap. */
const watchers = new Set<ThrowWatcher>();
let debug: ThrowDebugger | null | undefined;

/** Tells `watcher` of each mistake, until the returned function is called. */
export function watchThrows(watcher: ThrowWatcher): () => void {
  if (debug === undefined) {
    // The other debugger would stop at each of our pauses.
    debug = url() === undefined ? new ThrowDebugger() : null;
    if (debug === null) process.emitWarning(UNDER_DEBUGGER, "QuorateWarning");
  }
  if (watchers.size === 0) debug?.pauseOn("all");
  watchers.add(watcher);
  return () => {
    watchers.delete(watcher);
    if (watchers.size === 0) debug?.pauseOn("none");
  };
}

/** Rejects a promise of the user's with an error that is known, without the cost of a pause. */
export function rejectQuietly(reject: (error: unknown) => void, error: unknown): void {
  debug?.skipPauses(true);
  reject(error);
  debug?.skipPauses(false);
}

/** Call this between two events. */
export function renewPauses(): void {
  debug?.renew();
}

/** A session in the thread that it watches. Node answers it at once, and ends each pause itself. */
class ThrowDebugger {
  readonly #session = new Session();
  readonly #scripts = new Map<string, string>();
  #handedOver: object = {};
  #pauses = 0;

  constructor() {
    const session = this.#session;
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => {
      if (params.url !== "") this.#scripts.set(params.scriptId, params.url);
    });
    session.on("Debugger.paused", ({ params }) => this.#paused(params));
    session.post("Debugger.enable");
    const patterns = [`^(?!.*(?:${ASSERTS.source})).*(?:${LIBRARY.source})`];
    session.post("Debugger.setBlackboxPatterns", { patterns });
    // Under Jest, a test has another global object than the modules of Node.
    for (const global of [globalThis, runInThisContext("globalThis")]) {
      global[Symbol.for(HAND_OVER)] = (error: object): void => {
        this.#handedOver = error;
      };
    }
  }

  pauseOn(state: "all" | "none"): void {
    this.#session.post("Debugger.setPauseOnExceptions", { state });
  }

  skipPauses(skip: boolean): void {
    this.#session.post("Debugger.setSkipAllPauses", { skip });
  }

  renew(): void {
    if (this.#pauses >= MAX_PAUSES) this.pauseOn("all");
    this.#pauses = 0;
  }

  #paused({ data, callFrames }: Debugger.PausedEventDataType): void {
    if (++this.#pauses === MAX_PAUSES) this.pauseOn("none");
    const { className = "", objectId } = (data ?? {}) as Runtime.RemoteObject;
    if (objectId === undefined) return;
    const files = callFrames.map(({ location }) => this.#scripts.get(location.scriptId) ?? "node:");
    const own = files.findIndex((it) => !LIBRARY.test(it));
    // The code that `assert.throws` calls is meant to throw.
    if (own >= 0 && files.slice(own).some((it) => ASSERTS.test(it))) return;
    if (own !== 0 && !className.endsWith("AssertionError")) return;
    const error = /(?:Type|Reference|Assertion)Error$/.test(className) && this.#objectOf(objectId);
    if (isMistake(error)) for (const watcher of watchers) watcher(error);
  }

  #objectOf(objectId: string): object {
    const functionDeclaration = `function () { globalThis[Symbol.for("${HAND_OVER}")]?.(this); }`;
    this.#session.post("Runtime.callFunctionOn", { objectId, functionDeclaration });
    return this.#handedOver;
  }
}
