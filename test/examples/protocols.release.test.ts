/** The larger protocols of `examples/protocols`: their states are counted, and their bugs found. */
import { describe, expect, it } from "vitest";
import * as multiPaxos from "../../examples/protocols/multi-paxos.ts";
import * as paxos from "../../examples/protocols/paxos.ts";
import * as pbft from "../../examples/protocols/pbft.ts";
import { checkProtocol } from "../../model-checker/index.ts";
import { expectSameCount } from "../tools/protocols.ts";

describe("Paxos", () => {
  const { protocol, bounds } = paxos;

  it("has the 14,265 states of its specification", async () => {
    expect(await expectSameCount(protocol, bounds, "Paxos")).toBe(14_265);
  });

  it("chooses one value, with three proposers and a crash", async () => {
    const found = await checkProtocol(paxos.paxos(["x", "y", "z"]), { ...bounds, crashes: 1 });
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it.each<[string, typeof protocol, number]>([
    [
      "a proposer ignores what acceptors have accepted",
      {
        ...protocol,
        step: (name, process, event) =>
          event.kind === "message" && event.message.kind === "promise"
            ? protocol.step(name, process, {
                ...event,
                message: { kind: "promise", accepted: null },
              })
            : protocol.step(name, process, event),
      },
      0,
    ],
    [
      "an acceptor breaks its promise",
      {
        ...protocol,
        step: (name, process, event) =>
          event.kind === "message" && event.message.kind === "accept"
            ? protocol.step(name, { ...process, promised: 0 } as typeof process, event)
            : protocol.step(name, process, event),
      },
      0,
    ],
    [
      "an acceptor forgets its promise in a crash",
      { ...protocol, restart: (name) => protocol.processes[name] as paxos.Process },
      1,
    ],
  ])("chooses two values if %s", async (_, broken, crashes) => {
    const found = await checkProtocol(broken, { ...bounds, crashes });
    expect(found.violation?.property).toBe("only one value is chosen");
  });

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
    const lossless = await checkProtocol(waiting, { loss: false });
    expect(lossless).toMatchObject({ verdict: "exhausted", gaps: [] });
    // With losses the state graph is too large to keep, so a probe has to find this.
    expect((await checkProtocol(waiting, paxos.bounds)).verdict).toBe("violated");
    const alone = { ...waiting, processes: paxos.paxos(["x"]).processes };
    // With duplicates, only the graph of one proposer fits.
    const duplicated = await checkProtocol(alone, { ...paxos.bounds, loss: false });
    expect(duplicated).toMatchObject({ verdict: "exhausted", gaps: [] });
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

describe("PBFT with one Byzantine replica", () => {
  const { bounds, pbft: pbftOf } = pbft;
  const ruleBroken = "no two replicas execute different requests";

  it("agrees with 4 replicas", async () => {
    const found = await checkProtocol(pbftOf(4), bounds);
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it.each(["r1", "r2"])("does not agree with 3 if %s is Byzantine", async (faulty) => {
    const found = await checkProtocol(pbftOf(3), { ...bounds, byzantine: [faulty] });
    expect(found.violation?.property).toBe(ruleBroken);
  });

  it("does not agree with 3: the primary equivocates", async () => {
    const found = await checkProtocol(pbftOf(3), bounds);
    expect(found.violation?.steps.map(({ action }) => action.kind)).toEqual(Array(4).fill("lie"));
  });

  it.each<[string, pbft.PbftBugs]>([
    ["r0", { skipsCommits: true }],
    ["r0", { trustsClaims: true }],
    ["r1", { trustsPrimary: true }],
  ])("does not agree with 4 if %s is Byzantine and a rule is left out: %j", async (faulty, bug) => {
    const found = await checkProtocol(pbftOf(4, bug), { ...bounds, byzantine: [faulty] });
    expect(found.violation?.property).toBe(ruleBroken);
  });

  it("has the 152,073 states of its specification, with 4 replicas, one of them Byzantine", async () => {
    expect(await expectSameCount(pbft.protocol, pbft.bounds, "Pbft")).toBe(152_073);
  });
  // r0 is the primary of view 0 and lies above, and r3 is like r2.
  it.each([
    ["r1", "the primary of view 1", 13_426],
    ["r2", "a backup", 31_024],
  ])("agrees with 4 replicas if %s is Byzantine: %s", async (faulty, _, distinct) => {
    const found = await checkProtocol(pbft.protocol, { ...pbft.bounds, byzantine: [faulty] });
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [], distinct });
  });
});
