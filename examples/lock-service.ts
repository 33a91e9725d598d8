/** A replicated lock service. When the leader dies, everybody keeps their place in the queue. */

import { LocalCluster } from "quorate/shell";
import { continuedAbove, type TextMachineOptions } from "quorate/state-machine";

/**
 * The first in the queue owns the lock. Each owner gets a higher fencing token. The protected
 * resource refuses lower tokens, so an owner that has lost the lock without knowing it does no
 * harm.
 */
interface Lock {
  readonly queue: readonly string[];
  readonly token: number;
}
interface Locks {
  /** One counter for all locks, so that it can jump when a backup is restored. */
  readonly lastToken: number;
  readonly byName: Readonly<Record<string, Lock>>;
}

/** Commands are idempotent, so a client may retry when it gets no answer. */
interface Command {
  readonly kind: "acquire" | "release";
  readonly lock: string;
  readonly owner: string;
}

/** The token of the owner, or how many are before you. */
type Response = { readonly token: number } | { readonly before: number };

const unused: Lock = { queue: [], token: 0 };

function apply({ lastToken, byName }: Locks, { kind, lock, owner }: Command): Locks {
  const before = byName[lock] ?? unused;
  const others = before.queue.filter((it) => it !== owner);
  const isWaiting = others.length < before.queue.length;
  const queue = kind === "release" ? others : isWaiting ? before.queue : [...others, owner];
  const hasNewOwner = queue.length > 0 && queue[0] !== before.queue[0];
  const token = hasNewOwner ? lastToken + 1 : before.token;
  return { lastToken: Math.max(lastToken, token), byName: { ...byName, [lock]: { queue, token } } };
}

function positionOf(locks: Locks, { lock, owner }: Command): Response {
  const { queue, token } = locks.byName[lock] ?? unused;
  return queue[0] === owner ? { token } : { before: queue.indexOf(owner) };
}

const lockMachine: TextMachineOptions<Locks, Response> = {
  initial: { lastToken: 0, byName: {} },
  apply: (locks, text) => {
    // Only `ask` below makes commands. A service for others would check them here.
    const command = JSON.parse(text) as Command;
    const state = apply(locks, command);
    return { state, response: positionOf(state, command) };
  },
  afterRestore: (locks, floor) => ({ ...locks, lastToken: continuedAbove(locks.lastToken, floor) }),
};

const cluster = new LocalCluster({ ids: ["n1", "n2", "n3"], stateMachine: lockMachine });
await cluster.startAll();

function ask(kind: Command["kind"], owner: string): Promise<Response> {
  const command: Command = { kind, lock: "printer", owner };
  return cluster.propose(JSON.stringify(command), { repeatable: true });
}

/** The protected resource. It refuses a fencing token below the highest that it has seen. */
let highest = 0;
function print(owner: string, token: number): void {
  const isOld = token < highest;
  highest = Math.max(highest, token);
  console.log(`${owner} prints with token ${token}: ${isOld ? "refused" : "done"}`);
}

async function acquire(owner: string): Promise<number | null> {
  const answer = await ask("acquire", owner);
  if ("token" in answer) console.log(`${owner} owns the lock, token ${answer.token}`);
  else console.log(`${owner} waits behind ${answer.before}`);
  return "token" in answer ? answer.token : null;
}

const token = await acquire("alice");
await acquire("bob");
await acquire("carol");

await cluster.crash((await cluster.leader()).id);
console.log("the leader dies");
await acquire("alice"); // retries, as a client without an answer does
await acquire("carol");
print("alice", token ?? 0);

await ask("release", "alice");
console.log("alice releases");
print("bob", (await acquire("bob")) ?? 0);
print("alice", token ?? 0); // alice does not know that she lost it

await cluster.startAll();
console.log("queue:", ...(await cluster.read((it) => (it.byName["printer"] ?? unused).queue)));
await cluster.stop();

/* It prints:
alice owns the lock, token 1
bob waits behind 1
carol waits behind 2
the leader dies
alice owns the lock, token 1
carol waits behind 2
alice prints with token 1: done
alice releases
bob owns the lock, token 2
bob prints with token 2: done
alice prints with token 1: refused
queue: bob carol
*/
