/** Servers that have applied the same commands must have the same state, and a snapshot of it. */

import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../shell/base/error-message.ts";
import type { Finding } from "../agreement.ts";
import { diffExcerpts, shown } from "../format.ts";
import type { AnyServer } from "./program-server.ts";
import type { Process } from "./scheduler.ts";
import { sleep } from "./timers.ts";

/** Workers may go on proposing, so two servers are at one entry only now and then. */
const LOOKS = 100;
const LOOK_INTERVAL = 7;
/** A leader's state may hold a command that it is about to take back. */
const DIFFERING_LOOKS = 30;

const CAUSES =
  "Does `apply` use a clock, chance or a variable outside its state? " +
  "Does your code change what `read` or `stale` has returned?";

export interface Holder {
  readonly server: AnyServer;
  /** The snapshot of one of its states, or the result of the option `digest`. */
  readonly textOf: (state: unknown) => string;
}

interface Look {
  readonly id: string;
  readonly index: number;
  readonly state: unknown;
  readonly text: string;
}

/** Null once each server that runs has been seen with the state of one before it. */
export async function compareStates(
  holders: () => readonly Holder[],
  process: Process,
): Promise<Finding | null> {
  const equal = new Set<string>();
  let differences = 0;
  let finding: Finding | null = null;
  for (let count = 0; count < LOOKS && differences < DIFFERING_LOOKS; count++) {
    const looks: Look[] = [];
    for (const { server, textOf } of holders()) {
      const { id, appliedIndex: index } = server.status();
      try {
        const state = server.stale();
        looks.push({ id, index, state, text: textOf(state) });
      } catch (error) {
        const what = `${id} gives no snapshot of its state: ${messageOf(error)}`;
        return { rule: "Your State Machine", what, details: [], cause: error };
      }
    }
    const others = looks.slice(1);
    for (const other of others) {
      const first = looks.find(({ index }) => index === other.index) as Look;
      if (first === other) continue;
      if (isSame(first, other)) equal.add(other.id);
      else if (!equal.has(other.id))
        [finding, differences] = [differs(first, other), differences + 1];
    }
    if (others.every(({ id }) => equal.has(id))) return null;
    await sleep(process, LOOK_INTERVAL);
  }
  return finding;
}

/**
 * A state may hold a cache that no snapshot has, and the snapshots of equal states may have their
 * keys in another order. States only look equal if their fields are private.
 */
function isSame(one: Look, other: Look): boolean {
  const sorted = ({ text }: Look): string => [...text].sort().join("");
  if (one.text === other.text) return true;
  return isDeepStrictEqual(one.state, other.state) && sorted(one) === sorted(other);
}

function differs(one: Look, other: Look): Finding {
  const [first, second] = [shown(one.state), shown(other.state)];
  const [a, b] =
    first === second ? diffExcerpts(one.text, other.text) : diffExcerpts(first, second);
  const what = `${one.id} and ${other.id} have different states after entry ${one.index}`;
  return {
    rule: "Replicas Agree",
    what,
    details: [`${one.id}: ${a}`, `${other.id}: ${b}`, CAUSES],
  };
}
