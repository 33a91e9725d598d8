/** The exhaustive check sends many events in one request. That must equal one event a request. */
import { encode } from "../../search/canonical.ts";
import { type Setup, startOf } from "./bounds.ts";
import { notDeterministic, pathText } from "./local-states.ts";
import { type Adapter, AdapterError, type Reply, type WireEvent } from "./wire.ts";

/** @throws AdapterError if the reply to `path` depends on how it is split into requests. */
export function assertBatchAgrees(
  adapter: Adapter,
  setup: Setup,
  server: string,
  path: readonly WireEvent[],
): void {
  const start = startOf(setup, server);
  const atOnce = (): Reply => adapter.ask({ server, start, events: path, digest: false });
  const oneByOne = (): Reply =>
    path.reduce(
      (_, event) => adapter.ask({ server, events: [event], digest: false }),
      adapter.ask({ server, start, events: [], digest: false }),
    );
  const [whole, last] = [atOnce(), oneByOne()];
  if (textOf(whole) === textOf(last)) return;
  const run = pathText(server, path);
  for (const [first, again] of [[whole, atOnce()] as const, [last, oneByOne()] as const]) {
    if (textOf(first) !== textOf(again)) throw notDeterministic(run, first, again);
  }
  const hasSameView = "view" in whole && "view" in last && encode(whole.view) === encode(last.view);
  const mistake = hasSameView
    ? '"sent", "reads" and "restarted" must tell of the last event of a request, and of no other'
    : "it must handle each event of a request to its end, as if the event came alone";
  throw new AdapterError(
    `${mistake}.\n  ${run}\n  in one request: ${textOf(whole)}\n  one by one: ${textOf(last)}`,
  );
}

function textOf(reply: Reply): string {
  if ("panic" in reply) return "panic";
  const { view, sent, reads = [], restarted = false } = reply;
  return encode({ view, sent, reads, restarted });
}
