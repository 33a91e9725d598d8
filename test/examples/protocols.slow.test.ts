/** The larger protocols of `examples/protocols`, and their specifications. */
import { describe, expect, it } from "vitest";
import * as multiPaxos from "../../examples/protocols/multi-paxos.ts";
import * as paxos from "../../examples/protocols/paxos.ts";
import * as pbft from "../../examples/protocols/pbft.ts";
import { checkProtocol } from "../../model-checker/index.ts";
import { expectSameCount } from "../tools/protocols.ts";

describe("Paxos", () => {
  it("chooses a value in every fair run, but not if promises can be lost", async () => {
    const waiting: typeof paxos.protocol = {
      ...paxos.protocol,
      eventually: {
        "a value is chosen": {
          over: "all",
          holds: (all) => Object.values(all).some((it) => "phase" in it && it.phase === "done"),
        },
      },
    };
    expect((await checkProtocol(waiting, paxos.bounds)).verdict).toBe("exhausted");
    const alone = { ...waiting, processes: paxos.paxos(["x"]).processes };
    const { violation } = await checkProtocol(alone, { network: "unordered-non-duplicating" });
    expect(violation?.property).toBe("a value is chosen");
    // It waits for ever: nothing more has to happen.
    expect(violation?.again).toBe(violation?.steps.length);
  });
});

describe("Multi-Paxos", () => {
  const { protocol, bounds } = multiPaxos;

  it("has the 193,648 states of its specification", async () => {
    expect(await expectSameCount(protocol, bounds, "MultiPaxos")).toBe(193_648);
  });

  it("keeps the state machines of all servers equal, and fills gaps", async () => {
    const found = await checkProtocol(protocol, bounds);
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it("breaks if a new leader ignores what others have accepted", async () => {
    const broken: typeof protocol = {
      ...protocol,
      step(name, server, event) {
        if (event.kind === "input" || event.message.kind !== "promise") {
          return protocol.step(name, server, event);
        }
        return protocol.step(name, server, {
          ...event,
          message: { ...event.message, accepted: {} },
        });
      },
    };
    const found = await checkProtocol(broken, bounds);
    expect(found.violation?.property).toBe(
      "servers that applied as many slots are in the same state",
    );
  });
});

describe("PBFT", () => {
  it("has the 152,073 states of its specification, with 4 replicas, one of them Byzantine", async () => {
    expect(await expectSameCount(pbft.protocol, pbft.bounds, "Pbft")).toBe(152_073);
  });
  // r0 is the primary of view 0 and lies in the quick tests, and r3 is like r2.
  it.each([
    ["r1", "the primary of view 1", 13_426],
    ["r2", "a backup", 31_024],
  ])("agrees with 4 replicas if %s is Byzantine: %s", async (faulty, _, distinct) => {
    const found = await checkProtocol(pbft.protocol, { ...pbft.bounds, byzantine: [faulty] });
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [], distinct });
  });
});
