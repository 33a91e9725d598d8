/**
 * A saga: a trip is a flight, a hotel and a car, or none of them. The servers agree on what is
 * booked, and the leader does the next step. If it dies, the next leader goes on.
 */

import {
  type EmbeddedServer,
  LocalCluster,
  NotLeader,
  OutcomeUnknown,
  Refused,
  Stopped,
} from "quorate/shell";
import type { TextMachineOptions } from "quorate/state-machine";

const steps = ["flight", "hotel", "car"] as const;

/** `done` steps are booked. After a failure the saga goes backward and cancels them. */
interface Saga {
  readonly done: number;
  readonly direction: "forward" | "backward";
}
type Sagas = Readonly<Record<string, Saga>>;

/** A trip begins, or step `at` of it had an outcome. */
type Command =
  | { readonly kind: "begin"; readonly trip: string }
  | { readonly kind: Outcome; readonly trip: string; readonly at: number };
type Outcome = "booked" | "failed" | "cancelled";

/** What to do next, or how the trip ended. */
type Next = { readonly action: "book" | "cancel"; readonly at: number } | "complete" | "undone";

function nextOf({ done, direction }: Saga): Next {
  if (direction === "forward") {
    return done === steps.length ? "complete" : { action: "book", at: done };
  }
  return done === 0 ? "undone" : { action: "cancel", at: done - 1 };
}

/** Only the step whose turn it is can have an outcome. A repeated or late report changes nothing. */
function after(saga: Saga, { kind, at }: { readonly kind: Outcome; readonly at: number }): Saga {
  const next = nextOf(saga);
  if (typeof next === "string" || next.at !== at) return saga;
  if (next.action === "cancel") return kind === "cancelled" ? { ...saga, done: at } : saga;
  if (kind === "booked") return { ...saga, done: at + 1 };
  return kind === "failed" ? { ...saga, direction: "backward" } : saga;
}

const sagaMachine: TextMachineOptions<Sagas, Saga> = {
  initial: {},
  apply: (sagas, text) => {
    const command = JSON.parse(text) as Command;
    const saga = sagas[command.trip] ?? { done: 0, direction: "forward" };
    const response = command.kind === "begin" ? saga : after(saga, command);
    return { state: { ...sagas, [command.trip]: response }, response };
  },
};

/** The booking services. A request's name is its idempotency key. */
const heard = new Map<string, Outcome>();
function carryOut(action: "book" | "cancel", trip: string, what: string): Outcome {
  const name = `${action} ${trip} ${what}`;
  const before = heard.get(name);
  const isFull = trip === "rome" && what === "car";
  const outcome = before ?? (action === "cancel" ? "cancelled" : isFull ? "failed" : "booked");
  heard.set(name, outcome);
  console.log(`${name}: ${outcome}${before === undefined ? "" : ", as before"}`);
  return outcome;
}

const pause = () => new Promise((again) => setTimeout(again, 10));
const cluster = new LocalCluster({ ids: ["n1", "n2", "n3"], stateMachine: sagaMachine });
/** The leader dies right after these, before it can tell anybody: the worst moment. */
const fatal = new Set(["book paris hotel", "cancel rome hotel"]);

/** Every server runs this, but only the leader finds something to do. */
async function coordinate(server: EmbeddedServer<Sagas, Saga>): Promise<void> {
  while (cluster.servers.includes(server)) {
    try {
      const sagas = server.status().role === "leader" ? await server.read((it) => it) : {};
      for (const [trip, saga] of Object.entries(sagas)) {
        const next = nextOf(saga);
        if (typeof next === "string") continue;
        const what = steps[next.at] as string;
        const kind = carryOut(next.action, trip, what);
        if (fatal.delete(`${next.action} ${trip} ${what}`)) {
          console.log("the leader dies before it can report this");
          await cluster.crash(server.id);
        }
        await server.propose(JSON.stringify({ kind, trip, at: next.at }));
      }
    } catch (error) {
      // Another server leads now. It repeats the unreported step under the same name.
      if (![NotLeader, OutcomeUnknown, Refused, Stopped].some((it) => error instanceof it))
        throw error;
    }
    await pause();
  }
}

/** Begins a trip and waits for its end. */
async function travel(trip: string): Promise<void> {
  await cluster.startAll();
  const ended = cluster.servers.map(coordinate);
  await cluster.propose(JSON.stringify({ kind: "begin", trip }), { repeatable: true });
  const next = () => cluster.read((sagas) => nextOf(sagas[trip] as Saga));
  let end = await next();
  for (; typeof end !== "string"; end = await next()) await pause();
  console.log(`${trip}: ${end}`);
  await cluster.stop();
  await Promise.all(ended);
}

await travel("paris");
await travel("rome");

/* It prints:
book paris flight: booked
book paris hotel: booked
the leader dies before it can report this
book paris hotel: booked, as before
book paris car: booked
paris: complete
book rome flight: booked
book rome hotel: booked
book rome car: failed
cancel rome hotel: cancelled
the leader dies before it can report this
cancel rome hotel: cancelled, as before
cancel rome flight: cancelled
rome: undone
*/
