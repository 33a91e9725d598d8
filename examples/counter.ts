/** A counter on three servers. One dies, and no count is lost or made twice. */

import { LocalCluster } from "quorate/shell";
import {
  openSession,
  sessionCommand,
  type TextMachineOptions,
  withSessions,
} from "quorate/state-machine";

const counter: TextMachineOptions<number, number> = {
  initial: 0,
  apply: (count) => ({ state: count + 1, response: count + 1 }),
};

// Thanks to sessions, a command that is sent twice counts once (§6.3).
const stateMachine = withSessions(counter, { maxSessions: 100 });
const cluster = new LocalCluster({ ids: ["n1", "n2", "n3"], stateMachine });
await cluster.startAll();

const opened = await cluster.propose(openSession, { repeatable: true });
if (opened.kind !== "opened") throw new Error(`no session: ${opened.kind}`);
const { client } = opened;

/** Counts, and retries until a leader confirms it. */
async function count(sequence: number): Promise<number> {
  const command = sessionCommand(client, sequence, "count");
  const answer = await cluster.propose(command, { repeatable: true });
  if (answer.kind !== "answered") throw new Error(`not counted: ${answer.kind}`);
  return answer.response;
}

for (const sequence of [1, 2, 3]) console.log("count", await count(sequence));

const leader = await cluster.leader();
const onItsWay = count(4); // perhaps no other server has it yet
await cluster.crash(leader.id);
console.log("the leader dies while a command is on its way");
console.log("count", await onItsWay);
console.log("count", await count(5));

console.log(`the other two servers read ${await cluster.read((it) => it.machine)}`);
await cluster.stop();

/* It prints:
count 1
count 2
count 3
the leader dies while a command is on its way
count 4
count 5
the other two servers read 5
*/
