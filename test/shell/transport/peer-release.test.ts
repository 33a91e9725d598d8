/** A peer of a release that is too old is refused before it has sent or received a message. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import * as Effect from "effect/Effect";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { effectOf } from "../../../shell/api/effect-server.ts";
import { decode, encode } from "../../../shell/transport/codec.ts";
import { FRAME, FrameReader, frame, readFrames } from "../../../shell/transport/frames.ts";
import { OLDEST_PEER } from "../../../shell/transport/peer-release.ts";
import { fileOf, LATEST_RELEASE } from "../../compatibility/releases.ts";
import { until } from "../../tools/until.ts";
import {
  closeAll,
  closed,
  greetingOf,
  heartbeat,
  hello,
  open,
  plain,
  raw,
  termsOf,
} from "./network.ts";

afterEach(closeAll);

const BOTH_WAYS = /stop all servers and upgrade them together, or first upgrade each to 0\.10\.0/;

const outcomes = { after: 0, upTo: 0, needs: 0, source: "s", isBrief: false };
const REPORT = { run: "r", version: 0, confirmed: 0, health: "sound", outcomes } as const;

/** The greeting of a run of n2 that names no release, like that of 0.10.0. */
function unnamed(run = "first") {
  const { data, identity } = greetingOf("n2");
  return {
    release: undefined,
    reports: true,
    data: { ...data, run, takesLaterIds: true },
    identity,
  };
}

const messageOf = (term: number) => frame(FRAME.message, encode(heartbeat("n2", "n1", term)));
const reportWith = (fields: object) => frame(FRAME.report, encode({ ...REPORT, ...fields }));

/** n1, and the alarms that it raises for releases. */
async function server() {
  const alarms: string[] = [];
  const node = await open(plain("n1"), {
    admission: { refusedRelease: (_, why) => void alarms.push(why) },
  });
  const dial = async (greeting: object, ...frames: Uint8Array[]) => {
    const connection = await raw(node);
    connection.socket.write(Buffer.concat([hello("n2", "n1", { ...greeting }), ...frames]));
    return connection;
  };
  return { node, alarms, dial };
}

it("the oldest peer is the last release", () => {
  expect(OLDEST_PEER).toBe(readFileSync(fileOf(LATEST_RELEASE, "version"), "utf8").trim());
});

describe("a peer that dials", () => {
  it.each([OLDEST_PEER, "0.11.0", "0.100.0", "1.0.0"])(
    "is heard at once if it names %s",
    async (release) => {
      const { node, alarms, dial } = await server();
      await dial({ release }, messageOf(1));
      await until(() => termsOf(node).length > 0);
      expect(alarms).toEqual([]);
    },
  );

  it.each([
    ["names an older release", { release: "0.9.0" }, BOTH_WAYS],
    ["is from before returning names", { release: undefined, reports: true }, BOTH_WAYS],
    ["is from before identities", { release: undefined, identity: undefined }, BOTH_WAYS],
    [
      "has no data directory",
      { ...unnamed(), data: undefined, identity: undefined },
      /importStorage/,
    ],
  ])("is refused in the handshake if it %s", async (_, greeting, advice) => {
    const { node, alarms, dial } = await server();
    const { socket, answer } = await dial(greeting, messageOf(1));
    await closed(socket);
    expect(String(answer())).toMatch(advice);
    expect([alarms, termsOf(node)]).toEqual([[expect.stringMatching(advice)], []]);
  });

  it("and names no release is heard from its first report of 0.10.0 on, in that run", async () => {
    const { node, alarms, dial } = await server();
    const notice = reportWith({ outcomes: { ...outcomes, isBrief: true } });
    await dial(unnamed(), messageOf(1), notice, reportWith({ anyResponse: true }), messageOf(2));
    await until(() => termsOf(node).length > 0);
    await dial(unnamed(), messageOf(3));
    await until(() => termsOf(node).length > 1);
    await dial(unnamed("second"), messageOf(4), reportWith({ anyResponse: true }), messageOf(5));
    await until(() => termsOf(node).length > 2);
    expect([termsOf(node), node.reports.length, alarms]).toEqual([[2, 3, 5], 2, []]);
  });

  it("and sends a report of an older release is never heard, until it is upgraded", async () => {
    const { node, alarms, dial } = await server();
    await closed((await dial(unnamed(), messageOf(1), reportWith({}), messageOf(2))).socket);
    const again = await dial(unnamed(), messageOf(3));
    await closed(again.socket);
    expect(String(again.answer())).toMatch(BOTH_WAYS);
    expect([alarms[0], node.reports]).toEqual([expect.stringMatching(BOTH_WAYS), []]);
    await dial({}, messageOf(4));
    await until(() => termsOf(node).length > 0);
    expect(termsOf(node)).toEqual([4]);
  });

  it.each(["snapshots", "requests"])(
    "for %s is refused until its release is known",
    async (purpose) => {
      const { node, dial } = await server();
      const early = await dial({ ...unnamed(), purpose });
      await closed(early.socket);
      expect(String(early.answer())).toContain("has not shown its release yet");
      await dial(unnamed(), reportWith({ anyResponse: true }));
      await until(() => node.reports.length > 0);
      const late = await dial({ ...unnamed(), purpose });
      await until(() => late.answer().length > 0);
      expect(String(late.answer())).toContain('"release"');
    },
  );
});

describe("a peer that is dialled", () => {
  /** n1 dials an n2 that answers with `welcome`, and notes the frames after each hello. */
  async function dialled(welcome: object) {
    const frames: { type: number; value: unknown }[] = [];
    const listener = createServer((socket: Socket) => {
      const reader = new FrameReader(1 << 20, true, (type, body) => {
        if (type === FRAME.hello) socket.write(frame(FRAME.welcome, encode(welcome)));
        else frames.push({ type, value: decode(body) });
        return true;
      });
      readFrames(
        socket.on("error", () => {}),
        reader,
      );
    });
    await once(listener.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void listener.close());
    const own = await server();
    const { port } = listener.address() as AddressInfo;
    own.node.transport.setPeers(new Map([["n2", `127.0.0.1:${port}`]]));
    const ofType = (type: number) => frames.filter((it) => it.type === type).map((it) => it.value);
    return { ...own, ofType };
  }

  it("is refused if it names an older release", async () => {
    const { node, alarms } = await dialled({ ...greetingOf("n2"), release: "0.9.0" });
    await until(() => alarms.length > 0);
    expect([alarms[0], node.counters()["connects"]]).toEqual([
      expect.stringMatching(BOTH_WAYS),
      undefined,
    ]);
  });

  it("and names no release is asked for a report, and gets no message before it", async () => {
    const { node, dial, ofType } = await dialled(unnamed());
    const { transport } = node;
    await until(() => node.counters()["outbound"] === 1);
    transport.send(heartbeat("n1", "n2", 1));
    transport.report("n2", REPORT);
    const asked = await Effect.runPromise(Effect.flip(effectOf(transport.ask("n2", "anything"))));
    expect(asked.message).toContain("has not shown its release yet");
    await dial(unnamed(), reportWith({ anyResponse: true }));
    await until(() => node.reports.length > 0);
    transport.report("n2", REPORT);
    transport.send(heartbeat("n1", "n2", 2));
    await until(() => ofType(FRAME.message).length > 0);
    expect(ofType(FRAME.message)).toMatchObject([{ term: 2 }]);
    expect(ofType(FRAME.report)).toMatchObject([{ failures: [0] }, { failures: [] }]);
  });
});
