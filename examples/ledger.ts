/** Event sourcing on Raft: all servers agree on the events, and so on every past balance. */

import { LocalCluster } from "quorate/shell";
import { SnapshotError, type StateMachine } from "quorate/state-machine";

/** Money moves. `null` is the world outside. The name is an idempotency key. */
interface Transfer {
  /** Its log index, the same on every server. There are other entries in between. */
  readonly index: number;
  readonly name: string;
  readonly from: string | null;
  readonly to: string | null;
  readonly amount: number;
}
/** What happened, in order. Everything else follows from it. */
type Events = readonly Transfer[];
type Balances = ReadonlyMap<string, number>;

/** The balances follow from the events. They are kept to save time. */
interface Ledger {
  readonly events: Events;
  readonly balances: Balances;
}
type Response = { readonly index: number } | { readonly refused: string };

function move(balances: Balances, { from, to, amount }: Transfer): Balances {
  const after = new Map(balances);
  if (from !== null) after.set(from, (after.get(from) ?? 0) - amount);
  if (to !== null) after.set(to, (after.get(to) ?? 0) + amount);
  return after;
}

/** Time travel: the balances at the moment when the log had been applied up to `index`. */
function balancesAt(events: Events, index: number): Balances {
  return events.filter((event) => event.index <= index).reduce(move, new Map());
}

const ledgerMachine: StateMachine<Ledger, Response> = {
  initial: { events: [], balances: new Map() },
  apply: (ledger, text, index) => {
    const transfer: Transfer = { index, ...JSON.parse(text) };
    const known = ledger.events.find(({ name }) => name === transfer.name);
    if (known !== undefined) return { state: ledger, response: { index: known.index } };
    const { from, amount } = transfer;
    if (from !== null && (ledger.balances.get(from) ?? 0) < amount) {
      return { state: ledger, response: { refused: `${from} does not have ${amount}` } };
    }
    const events = [...ledger.events, transfer];
    return { state: { events, balances: move(ledger.balances, transfer) }, response: { index } };
  },
  // The events are the snapshot, so Raft may compact its log and the past stays.
  snapshot: ({ events }) => JSON.stringify(events),
  restore: (text) => {
    if (!text.startsWith("[")) throw new SnapshotError(`not a ledger: ${text}`);
    const events = JSON.parse(text) as Events;
    return { events, balances: balancesAt(events, Number.POSITIVE_INFINITY) };
  },
};

const cluster = new LocalCluster({ ids: ["n1", "n2", "n3"], stateMachine: ledgerMachine });
await cluster.startAll();

const show = (balances: Balances): string =>
  [...balances].map(([account, amount]) => `${account} ${amount}`).join(", ");

let names = 0;
/** The log index of each transfer, as the client learned it. */
const indexes: number[] = [];
async function transfer(from: string | null, to: string | null, amount: number): Promise<void> {
  const command = JSON.stringify({ name: `t${++names}`, from, to, amount });
  const what = `${from ?? "outside"} -> ${to ?? "outside"} ${amount}`;
  // Its name makes it safe to send it again.
  const answer = await cluster.propose(command, { repeatable: true });
  if ("index" in answer) indexes.push(answer.index);
  const outcome =
    "index" in answer ? `recorded as ${indexes.length}` : `refused: ${answer.refused}`;
  console.log(`${what}: ${outcome}`);
}

await transfer(null, "alice", 100);
await transfer("alice", "bob", 30);
await transfer("bob", "carol", 50);

const leader = await cluster.leader();
await leader.takeSnapshot();
await cluster.crash(leader.id);
console.log("the leader compacts its log and dies");
await transfer("bob", "carol", 20);
await transfer("alice", null, 70);

// It starts again from its snapshot, and the others send what it missed.
await cluster.start(leader.id);
const signal = AbortSignal.timeout(60_000);
await Promise.all(cluster.servers.map((server) => server.ready({ signal })));

for (const [at, index] of indexes.entries()) {
  const told = cluster.servers.map((server) =>
    server.stale((it) => show(balancesAt(it.events, index))),
  );
  console.log(`after transfer ${at + 1}, every server says:`, [...new Set(told)].join(" or "));
}
await cluster.stop();

/* It prints:
outside -> alice 100: recorded as 1
alice -> bob 30: recorded as 2
bob -> carol 50: refused: bob does not have 50
the leader compacts its log and dies
bob -> carol 20: recorded as 3
alice -> outside 70: recorded as 4
after transfer 1, every server says: alice 100
after transfer 2, every server says: alice 70, bob 30
after transfer 3, every server says: alice 70, bob 10, carol 20
after transfer 4, every server says: alice 0, bob 10, carol 20
*/
