/**
 * `node bench/driver.ts [CHECKOUT]`: nanoseconds of a leader's driver for a request, with kernel
 * and `host/` but without I/O. With another checkout, its driver takes turns with ours.
 */
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import * as Exit from "effect/Exit";
import { defaultTiming } from "../host/index.ts";
import { initialDurable, kernelConfig, type Message, type ReadName } from "../kernel/index.ts";
import { Driver } from "../shell/driver/driver.ts";
import type { DriverIo, Input } from "../shell/driver/driver-io.ts";
import { nanoseconds, type Work } from "./measure.ts";

const REQUESTS = 20_480;
const FROM_PEER = { from: "n2", to: "n1", term: 1 };
const OPTIONS = {
  config: kernelConfig("n1", { preVote: false, maxInFlight: 64, maxEntriesPerMessage: 512 }),
  machine: {
    initial: 0,
    apply: (count: number) => ({ state: count + 1, response: count }),
    snapshot: String,
    restore: Number,
  },
  timing: defaultTiming,
  snapshots: { every: 1e9, trailing: 0, expansion: 1e9, maxLogChars: 1e12 },
  maxRequests: 1e6,
  onApplied: () => {},
};

/** n1 leads, and the benchmark plays its disk and its peer. */
class Leader {
  readonly #driver: Driver<number, number>;
  #isWriting = false;
  #context: readonly ReadName[] = [];
  #matchIndex = 0;
  successes = 0;

  constructor(Class: typeof Driver) {
    const host: DriverIo = {
      send: (message) => {
        if (message.kind === "heartbeat-request") this.#context = message.context;
      },
      write: () => {
        this.#isWriting = true;
      },
      sendSnapshot: () => {},
      saveSnapshot: () => {},
    };
    const durable = initialDurable({ voters: ["n1", "n2"], outgoingVoters: [], learners: [] });
    const boot = { durable, restored: null, run: "1", now: 0, random: Math.random };
    this.#driver = new Class(OPTIONS, host, null, boot);
    this.#driver.handle([{ kind: "event", event: { kind: "election-timeout" } }], 0);
    this.#hear({ kind: "request-vote-response", ...FROM_PEER, voteGranted: true });
    this.commit(1);
  }

  #hear(message: Message): void {
    this.#driver.handle([{ kind: "event", event: { kind: "message", message } }], 0);
  }

  readonly #answer = (outcome: unknown): void => {
    if (Exit.isExit(outcome) && Exit.isSuccess(outcome)) this.successes++;
  };

  ask(kind: "propose" | "read", count: number): void {
    const request = { kind, command: "a", answer: this.#answer };
    this.#driver.handle(
      new Array<Input<number, number>>(count).fill({ kind: "request", request }),
      0,
    );
  }

  commit(count: number): void {
    while (this.#isWriting) {
      this.#isWriting = false;
      this.#driver.handle([{ kind: "written" }], 0);
    }
    this.#matchIndex += count;
    this.#hear({ kind: "append-entries-accepted", ...FROM_PEER, matchIndex: this.#matchIndex });
  }

  confirm(): void {
    this.#hear({ kind: "heartbeat-response", ...FROM_PEER, context: this.#context });
  }
}

type Load = (leader: Leader, inFlight: number, batch: number) => void;

const LOADS: Record<string, Load> = {
  /** Each batch has its own write and its own commit. */
  proposals(leader, inFlight, batch) {
    for (let done = 0; done < REQUESTS + inFlight - batch; done += batch) {
      if (done < REQUESTS) leader.ask("propose", batch);
      leader.commit(done + batch < inFlight ? 0 : batch);
    }
  },
  /** All in flight wait for the disk. */
  "merged writes"(leader, inFlight, batch) {
    for (let done = batch; done <= REQUESTS; done += batch) {
      leader.ask("propose", batch);
      if (done % inFlight === 0) leader.commit(inFlight);
    }
  },
  reads(leader, inFlight, batch) {
    for (let done = batch; done <= REQUESTS; done += batch) {
      leader.ask("read", batch);
      if (done % inFlight === 0) leader.confirm();
    }
    leader.confirm();
  },
};

const drivers = [Driver];
for (const checkout of process.argv.slice(2)) {
  const file = pathToFileURL(resolve(checkout, "shell/driver/driver.ts"));
  drivers.push((await import(file.href)).Driver);
}
for (const [name, load] of Object.entries(LOADS)) {
  for (const batch of [1, 64]) {
    for (const inFlight of [256, 10_240]) {
      const works = drivers.map(
        (Class): Work =>
          () => {
            const leader = new Leader(Class);
            load(leader, inFlight, batch);
            if (leader.successes !== REQUESTS)
              throw new Error(`only ${leader.successes} succeeded`);
          },
      );
      const figures = nanoseconds(works, REQUESTS).map(Math.round).join(" against ");
      console.log(`${name}, ${batch} at a time, ${inFlight} in flight: ${figures}`);
    }
  }
}
