/**
 * Tests the digest. The search took two paths with equal digests for one state, and continued only
 * the first. A walk takes a live server along the second, and then along known transitions: every
 * reply must be the one that the search used. Single steps are not enough, because omitted state
 * may take several steps to show. The walks are a sample, and prove nothing.
 */
import { randomIntegers } from "../../../lib/tables/random-numbers.ts";
import { encode } from "../../search/canonical.ts";
import { assertBatchAgrees } from "./batches.ts";
import { type LocalStates, notDeterministic, pathText, type Transition } from "./local-states.ts";
import { AdapterError, type Reply, type WireEvent } from "./wire.ts";

const WALKS = 1000;
const WALK_LENGTH = 8;

/**
 * Returns the number of walks.
 * @throws AdapterError if a live server leaves the table of transitions.
 */
export function validateDigest(table: LocalStates): number {
  const draw = randomIntegers(1);
  const merges = table.merges.filter(({ to }) => (to?.transitions.size ?? 0) > 0);
  const walks = Math.min(WALKS, WALK_LENGTH * merges.length);
  for (let walk = 0; walk < walks; walk++) {
    let transition = merges[draw(merges.length)] as Transition;
    const { server } = transition.from;
    const path = [...transition.from.path, transition.event];
    assertFollows(table, transition, path, table.replay(server, path));
    for (let step = 0; step < WALK_LENGTH; step++) {
      const known = [...(transition.to?.transitions.values() ?? [])].filter(
        // A new term or a restart resets most hidden state, so most walks avoid both.
        (it) => walk % 4 === 0 || (it.to?.view.term === it.from.view.term && !isCrash(it)),
      );
      if (known.length === 0) break;
      transition = known[draw(known.length)] as Transition;
      path.push(transition.event);
      const reply = table.adapter.ask({ server, events: [transition.event], digest: true });
      assertFollows(table, transition, path, reply);
    }
  }
  return walks;
}

function isCrash({ event }: Transition): boolean {
  return event.kind === "crash";
}

function assertFollows(
  table: LocalStates,
  { from, event, reply: expected }: Transition,
  path: readonly WireEvent[],
  reply: Reply,
): void {
  if (encode(reply) === encode(expected)) return;
  const { server } = from;
  const first = [...from.path, event];
  table.assertRepeats(server, first, expected);
  for (const it of [first, path]) assertBatchAgrees(table.adapter, table.setup, server, it);
  const again = table.replay(server, path);
  if (encode(again) !== encode(reply)) throw notDeterministic(pathText(server, path), reply, again);
  throw new AdapterError(
    "its digest omits state: two paths gave equal digests, and then one event gave two replies." +
      `\n  ${pathText(server, first)}\n    ${encode(expected)}` +
      `\n  ${pathText(server, path)}\n    ${encode(reply)}`,
  );
}
