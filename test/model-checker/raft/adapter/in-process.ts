/** The kernel's example adapter without a process of its own, and checks through it. */
import { expect } from "vitest";
import { adapterOf, greeting } from "../../../../examples/adapters/kernel.ts";
import {
  type AdapterBounds,
  boundsFor,
  setupOf,
} from "../../../../model-checker/raft/adapter/bounds.ts";
import { checkExhaustively } from "../../../../model-checker/raft/adapter/check-exhaustively.ts";
import {
  checkRandomly,
  type RandomOptions,
} from "../../../../model-checker/raft/adapter/check-randomly.ts";
import type { AdapterResult } from "../../../../model-checker/raft/adapter/result.ts";
import {
  type Adapter,
  AdapterError,
  type Greeting,
  type Outcome,
  type Reply,
  type Request,
  type WireEvent,
} from "../../../../model-checker/raft/adapter/wire.ts";
import { bugNamed } from "../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../model-checker/raft/catalog/bugs/load.ts";
import { type Kernel, realKernel } from "../../../../model-checker/raft/model/kernel.ts";

export function kernelAdapter(kernel: Kernel = realKernel): Adapter {
  const answer = adapterOf(kernel);
  return {
    greeting: greeting as Greeting,
    ask(request) {
      const { id: _, ...reply } = answer({ id: 0, ...request } as never) as Reply & { id: 0 };
      return reply;
    },
  };
}

/** Without the kernel's assertions, so that only an end-to-end property can catch the bug. */
export async function adapterWithBug(name: string): Promise<Adapter> {
  return kernelAdapter((await kernelWith(bugNamed(name))).withoutAssertions);
}

/** The correct kernel behind an adapter that changes its replies. */
export function changed(change: (outcome: Outcome, request: Request) => Reply): Adapter {
  const { greeting, ask } = kernelAdapter();
  return { greeting, ask: (request) => change(ask(request) as Outcome, request) };
}

/** The correct kernel behind an adapter that drops some events. */
export function ignoring(isIgnored: (event: WireEvent) => boolean): Adapter {
  const { greeting, ask } = kernelAdapter();
  return {
    greeting,
    ask: (request) => ask({ ...request, events: request.events.filter((it) => !isIgnored(it)) }),
  };
}

/** The correct kernel, deaf to requests for votes from a leader's message to its own timeout. */
export function sticky(): Adapter {
  const { greeting, ask } = kernelAdapter();
  const hearsLeader = new Set<string>();
  return {
    greeting,
    ask(request) {
      const { server, start } = request;
      if (start !== undefined) hearsLeader.delete(server);
      const events = request.events.filter((event) => {
        const kind = event.kind === "message" ? event.message.kind : event.kind;
        if (kind === "timeout" || kind === "crash") hearsLeader.delete(server);
        if (kind === "append-entries-request") hearsLeader.add(server);
        return kind !== "request-vote-request" || !hearsLeader.has(server);
      });
      return ask({ ...request, events });
    },
  };
}

/** The message of the adapter error in which a check must end. */
export async function errorOf(result: Promise<unknown>): Promise<string> {
  const error = await result.catch((it: unknown) => it);
  expect(error).toBeInstanceOf(AdapterError);
  return (error as Error).message;
}

export function exhaust(
  adapter: Adapter,
  given: Partial<AdapterBounds>,
  { isStrict = false, symmetry = true } = {},
): Promise<AdapterResult> {
  const bounds = boundsFor(adapter.greeting, given, false);
  const setup = setupOf(bounds, adapter.greeting, isStrict);
  return checkExhaustively(adapter, setup, bounds, { symmetry });
}

export function sample(
  adapter: Adapter,
  given: Partial<AdapterBounds> = {},
  options: Partial<RandomOptions> = {},
): Promise<AdapterResult> {
  return checkRandomly(adapter, given, { runs: 200, seed: 1, steps: 200, ...options });
}
