/** Entries travel as blocks where they fit in one, and as JSON otherwise. */

import * as fc from "fast-check";
import { afterEach, expect, it } from "vitest";
import type { Entry, Message, Payload } from "../../../kernel/index.ts";
import { decodeBlock, encodeBlock, piecesOfBlock } from "../../../shell/base/entry-block.ts";
import { encode, frameOf, messageInBlock } from "../../../shell/transport/codec.ts";
import { FRAME, frame, PREAMBLE } from "../../../shell/transport/frames.ts";
import { until } from "../../tools/until.ts";
import { closeAll, closed, heartbeat, hello, open, plain, raw, termsOf } from "./network.ts";

afterEach(closeAll);

const SEED = 20_141_119;
const command = (text: string): Payload => ({ kind: "command", command: text });
const configuration = { voters: ["n1", "né"], outgoingVoters: [], learners: [] };
const PAYLOADS: readonly Payload[] = [
  { kind: "no-op" },
  command('grüß "🌍"\n'),
  { kind: "configuration", configuration },
  command(""),
];
const label = {
  ...({ kind: "append-entries-request", from: "n1", to: "n2", term: 1 } as const),
  ...{ prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 },
};
const entriesOf = (payloads: readonly Payload[]): Entry[] =>
  payloads.map((payload, at) => ({ index: at + 1, term: 1, payload }));
const append = (payloads = PAYLOADS): Message => ({ ...label, entries: entriesOf(payloads) });
const HEARTBEAT = frame(FRAME.message, encode(heartbeat("n1", "n2", 9)));

function wholeFrameOf(message: Message): [number, Buffer] {
  const [type, pieces] = frameOf(message);
  return [type, Buffer.concat(pieces)];
}

it("any commands come back from a block, which is smaller than their JSON", async () => {
  const text = fc.oneof(fc.string({ unit: "binary" }), fc.string({ unit: "binary-ascii" }));
  const payload = fc.oneof(text.map(command), fc.constantFrom(...PAYLOADS));
  const property = fc.property(fc.array(payload, { minLength: 1 }), (payloads) => {
    const [type, body] = wholeFrameOf(append(payloads));
    expect([type, messageInBlock(body)]).toEqual([FRAME.block, append(payloads)]);
    expect(body.length).toBeLessThan(encode(append(payloads)).length);
  });
  await fc.assert(property, { seed: SEED });
});

it.each<[string, Message]>([
  ["no entry", append([])],
  ["a lone surrogate", append([command("\ud83d"), command("\ude00")])],
  ["1,025 entries", append(Array(1025).fill(command("")))],
  ["a gap", { ...label, entries: entriesOf(PAYLOADS).toSpliced(1, 1) }],
])("a message with %s stays JSON", (_, message) => {
  expect(wholeFrameOf(message)).toEqual([FRAME.message, encode(message)]);
});

it("the bytes of the latest block are used again only for the very same entries", () => {
  const bytes = encodeBlock({ label, entries: entriesOf(PAYLOADS) });
  const { entries } = decodeBlock(bytes)!;
  const other = { ...entries[1]!, payload: command("another") };
  const variants = [entries, entries.with(1, other), entries.slice(0, 3), entries.slice(1)];
  for (const variant of variants) {
    decodeBlock(bytes);
    const given = [...entries];
    encodeBlock({ label, entries: given });
    given.splice(0, given.length, ...variant);
    const again = encodeBlock({ label: "disk", entries: given });
    expect(decodeBlock(again)).toEqual({ label: "disk", entries: variant });
  }
});

it("long commands are encoded once for all blocks, and their bytes never change", () => {
  const long = (text: string) => command(text.repeat(9000));
  const entries = entriesOf([long("a"), ...PAYLOADS, long("€"), command("b"), long("c")]);
  const pieces = piecesOfBlock({ label, entries });
  const bytes = Buffer.concat(pieces);
  expect(piecesOfBlock({ label, entries: entries.slice(-2) }).at(-1)).toBe(pieces.at(-1));
  const replaced = entries.with(0, { ...entries[0]!, payload: long("x") });
  for (const variant of [entries.slice(1), entries.slice(0, -1), replaced]) {
    expect(decodeBlock(bytes)?.entries).toEqual(entries);
    expect(decodeBlock(encodeBlock({ label, entries: variant }))?.entries).toEqual(variant);
  }
  expect(Buffer.concat(pieces).equals(bytes)).toBe(true);
});

it("a block that is cut short or made longer is no block", () => {
  for (const payloads of [PAYLOADS, [command("abc"), command("de")]]) {
    const [, body] = wholeFrameOf(append(payloads));
    for (let end = 0; end < body.length; end++) {
      expect(decodeBlock(body.subarray(0, end))).toBeNull();
    }
    expect(decodeBlock(Buffer.concat([body, Buffer.from("x")]))).toBeNull();
  }
});

it("a dialler that offers no blocks is refused", async () => {
  const node = await open(plain("n2"));
  const { socket, answer } = await raw(node);
  const old = encode({ cluster: plain("n2").cluster, from: "n1", to: "n2", purpose: "messages" });
  socket.write(Buffer.concat([PREAMBLE, frame(FRAME.hello, old), HEARTBEAT]));
  await closed(socket);
  expect([node.received, answer().toString()]).toEqual([[], expect.stringMatching(/upgrade/)]);
});

const block = (line: readonly unknown[], bodies: string | Buffer = ""): Buffer =>
  Buffer.concat([encode(line), Buffer.from("\n"), Buffer.from(bodies)]);

it.each<[string, Buffer]>([
  ["no line", encode([label, 1, 1, 0])],
  ["a line that is no JSON", Buffer.from("[{]\n")],
  ["no entry", block([label, 1])],
  ["too many entries", block([label, 1, ...Array(1025).fill([1, 0]).flat()])],
  ["a term without a size", block([label, 1, 1, 1, 1], "a")],
  ["a size that is no integer", block([label, 1, 1, 0.5, 1, 0.5], "a")],
  ["a size beyond its end", block([label, 1, 1, 2 ** 40], "a")],
  ["a size beyond its last character", block([label, 1, 1, 2], "é")],
  ["a size that splits a character", block([label, 1, 1, 1, 1, 1], "🌍")],
  ["bytes that are no UTF-8", block([label, 1, 1, 1], Buffer.of(0xff))],
  ["a configuration that is no JSON", block([label, 1, 1, -2], "{")],
  ["a configuration that is none", block([label, 1, 1, -3], "{}")],
  ["entries that do not follow prevLogIndex", block([label, 2, 1, -1])],
  ["a negative term", block([label, 1, -1, -1])],
  ["a label that is no message", block([null, 1, 1, -1])],
  ["the label of another message", block([heartbeat("n1", "n2"), 1, 1, -1])],
])("a block with %s is refused, and the connection goes on", async (_, body) => {
  const node = await open(plain("n2"));
  const { socket } = await raw(node);
  const frames = [body, block([label, 1, 1, 1], "é")].map((it) => frame(FRAME.block, it));
  socket.write(Buffer.concat([hello("n1", "n2", { blocks: true }), ...frames, HEARTBEAT]));
  await until(() => termsOf(node).includes(9));
  expect([termsOf(node), node.counters()["refused_malformed"]]).toEqual([[1, 9], 1]);
});
