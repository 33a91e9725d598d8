/** A machine that changes its state in place: no read may see a command that is undone later. */
import { expect, it } from "vitest";
import {
  initialDurable,
  kernelConfig,
  type Message,
  noConfiguration,
} from "../../../kernel/index.ts";
import { defaultTiming } from "../../../shell/base/timers.ts";
import type { ServerRequest } from "../../../shell/calls/requests.ts";
import { Driver } from "../../../shell/driver/driver.ts";
import type { Input } from "../../../shell/driver/driver-io.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { standIns } from "./stand-ins.ts";

interface Till {
  paid: number;
}

const endless = (): number => 1 + endless();

/** A command that exhausts the stack is undone, so nobody may see the payment of "deep". */
const till: StateMachine<Till, number> = {
  initial: { paid: 0 },
  apply(state, command) {
    if (command === "bad") throw new Error("refused");
    if (command === "deep") state.paid += 100;
    return { state, response: command === "deep" ? endless() : 0 };
  },
  snapshot: (state) => JSON.stringify(state),
  restore: (text) => JSON.parse(text),
};

/** n1 leads, and the test speaks for n2. Writes end at once, and a new turn begins on request. */
function leaderOfTwo() {
  const rest = standIns<Till, number>("n1", till.initial);
  const [sent, written]: [Message[], Input<Till, number>[]] = [[], []];
  const io = {
    ...rest.io,
    ...{ sendSnapshot() {}, saveSnapshot() {} },
    send: (message: Message) => void sent.push(message),
    write: () => void written.push({ kind: "written" }),
  };
  const options = {
    ...rest.options,
    config: kernelConfig("n1", { preVote: false }),
    machine: till,
    timing: defaultTiming,
    snapshots: { every: 1000, trailing: 0, expansion: 4, maxLogChars: 1e6 },
    maxRequests: 10,
    onApplied: () => {},
  };
  const durable = initialDurable({ ...noConfiguration, voters: ["n1", "n2"] });
  const boot = { durable, restored: null, run: "n1", now: 0, random: () => 0 };
  const driver = new Driver(options, io, null, boot);
  const give = (...inputs: Input<Till, number>[]): void => {
    driver.handle(inputs, 0);
    while (written.length > 0) driver.handle(written.splice(0), 0);
  };
  const ofPeer = (parts: object): Input<Till, number> => {
    const message = { from: "n2", to: "n1", term: 1, ...parts } as Message;
    return { kind: "event", event: { kind: "message", message } };
  };
  const allStored = () =>
    ofPeer({ kind: "append-entries-accepted", matchIndex: driver.status.lastIndex });
  const readsConfirmed = () => {
    const { context } = sent.findLast((it) => it.kind === "heartbeat-request")!;
    return ofPeer({ kind: "heartbeat-response", context });
  };
  give({ kind: "event", event: { kind: "election-timeout" } });
  give(ofPeer({ kind: "request-vote-response", voteGranted: true }));
  give(allStored());
  return { give, allStored, readsConfirmed };
}

it("a read that has waited for the outcome record on a failure does not see the next command", () => {
  const { give, allStored, readsConfirmed } = leaderOfTwo();
  const [failed, states]: [string[], Till[]] = [[], []];
  const asking = (request: ServerRequest<Till, number>) => ({ kind: "request", request }) as const;
  const proposal = (command: string) =>
    asking({
      kind: "propose",
      command,
      answer: (outcome) => failed.push(Object(outcome).error._tag),
    });
  give(proposal("bad"));
  // A command that comes in the turn of a failure is appended just after the outcome record on it.
  give(allStored(), proposal("deep"));
  give(asking({ kind: "read", answer: (outcome) => states.push(Object(outcome).value) }));
  give(readsConfirmed());
  expect(states).toEqual([]);
  give(allStored());
  // The caller of a read uses the state later in the turn in which it gets it.
  expect(states).toEqual([{ paid: 0 }]);
  give({ kind: "slice" });
  give(allStored());
  give({ kind: "slice" });
  expect(failed).toEqual(["MachineFailed", "MachineFailed"]);
});
