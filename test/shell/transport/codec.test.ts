/** The message codec: exact round trips, and the refusal of anything else. */
import * as Result from "effect/Result";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Message, validateMessage } from "../../../kernel/index.ts";
import { LocalAdmission } from "../../../shell/identity/local-admission.ts";
import { memoryRegistry } from "../../../shell/testing/memory-storage.ts";
import { decode, decoderOf, encode } from "../../../shell/transport/codec.ts";
import { MessageFilter } from "../../../shell/transport/inbound.ts";
import { PeerCheck } from "../../../shell/transport/peer-check.ts";
import { HelloSchema } from "../../../shell/transport/schema.ts";
import { type Settings, settingsOf } from "../../../shell/transport/settings.ts";
import {
  message as build,
  cluster,
  command,
  configurationEntry,
  noOp,
  oneOfEach,
} from "../../kernel/build.ts";
import { anyText } from "../../tools/any-text.ts";
import { plain } from "./network.ts";

const SEED = 20_141_119;

/** Entries of every kind. */
const full = build("append-entries-request", {
  term: 3,
  prevLogIndex: 2,
  prevLogTerm: 1,
  entries: [command(3, 1), noOp(4, 2), configurationEntry(5, 3, cluster(3))],
});

/** Values that JSON can say, and that are the more telling the closer they are to messages. */
const odd = fc.oneof(
  fc.jsonValue(),
  fc.constantFrom(null, -1, 0.5, 2 ** 53, "", "x", [], {}, "no-op", [[]], [null]),
  fc.constantFrom(0, 1, 2, 3, true, false),
);

/** Where a value may be changed: every field and item of it, however deep. */
function pathsIn(value: unknown, path: readonly string[] = []): readonly (readonly string[])[] {
  if (typeof value !== "object" || value === null) return [path];
  return [path, ...Object.entries(value).flatMap(([key, it]) => pathsIn(it, [...path, key]))];
}

/** The value with what is at `path` replaced, or deleted. */
function changed(value: unknown, path: readonly string[], to: unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return to;
  if (Array.isArray(value)) {
    return value.map((it, at) => (String(at) === key ? changed(it, rest, to) : it));
  }
  const fields = { ...(value as Record<string, unknown>) };
  if (rest.length === 0 && to === undefined) delete fields[key];
  else fields[key] = changed(fields[key], rest, to);
  return fields;
}

/** Decodes bytes from n2 as server n1 does. */
function arrived(bytes: Uint8Array): Message | string {
  const peerCheck = new PeerCheck(new LocalAdmission("n1", memoryRegistry("n1"), () => {}));
  const settings = { ...settingsOf(plain("n1")), peerCheck } as Settings;
  return new MessageFilter(settings).admit(decode(bytes), "n2");
}

describe("messages as bytes", () => {
  it.each([...oneOfEach, full].map((it) => [it.kind, it] as const))(
    "a %s comes back exactly",
    (_kind, it) => {
      expect(arrived(encode(it))).toStrictEqual(it);
    },
  );

  it("a command of any text comes back exactly", async () => {
    const text = fc.oneof(anyText(), fc.constant("\ud800 and \udc00"));
    await fc.assert(
      fc.property(text, (it) => {
        const payload = { kind: "command", command: it } as const;
        const message = { ...full, entries: [{ index: 3, term: 1, payload }] };
        expect(arrived(encode(message))).toStrictEqual(message);
      }),
      { seed: SEED, numRuns: 500 },
    );
  });

  it("a message that was changed anywhere is refused, or is one that the kernel takes", async () => {
    const outcomes = { taken: 0, refused: 0 };
    const one = fc.constantFrom<Message>(...oneOfEach, full);
    await fc.assert(
      fc.property(one, fc.nat(), fc.option(odd, { nil: undefined }), (message, at, to) => {
        const all = pathsIn(message);
        const other = changed(message, all[at % all.length] ?? [], to) ?? null;
        const result = arrived(encode(other));
        outcomes[typeof result === "string" ? "refused" : "taken"] += 1;
        if (typeof result === "string") return;
        expect(validateMessage(result)).toBeNull();
        expect(result).toStrictEqual(other);
      }),
      { seed: SEED, numRuns: 2_000 },
    );
    expect(Math.min(outcomes.taken, outcomes.refused)).toBeGreaterThan(100);
  });

  it("a message with a field gone, or of another type, is refused", () => {
    for (const message of [...oneOfEach, full]) {
      for (const path of pathsIn(message)) {
        const isItem = /^\d+$/.test(path.at(-1) ?? "");
        const others: readonly unknown[] = isItem ? [[], -1] : [undefined, [[]], -1];
        for (const other of others) {
          const bytes = encode(changed(message, path, other) ?? null);
          expect(arrived(bytes), `${message.kind}: ${path.join(".")} as ${other}`).toBeTypeOf(
            "string",
          );
        }
      }
    }
  });

  it("a message cut anywhere, or with any byte changed, never throws", () => {
    const bytes = encode(oneOfEach[0]);
    for (let at = 0; at < bytes.length; at++) {
      expect(arrived(bytes.subarray(0, at))).toBe("malformed");
      for (const value of [0, 0x22, 0x7b, 0xff]) {
        const other = Buffer.from(bytes);
        other[at] = value;
        arrived(other);
      }
    }
  });
});

describe("bytes that are not what a schema describes are refused, saying why", () => {
  const read = decoderOf(HelloSchema);
  it.each([
    ["not JSON in UTF-8", Buffer.from([0x22, 0xff, 0x22])],
    ["not JSON in UTF-8", Buffer.from("{")],
    ["not JSON in UTF-8", Buffer.alloc(0)],
    ["Expected", Buffer.from("[]")],
    ["Missing key", Buffer.from('{"cluster":"toString"}')],
  ])("%s", (fault, bytes) => {
    const result = read(bytes);
    expect(Result.isFailure(result) && result.failure).toContain(fault);
  });

  it("what is said of a long one is short", () => {
    const result = read(encode({ cluster: ["x".repeat(100_000)] }));
    expect(Result.isFailure(result) && result.failure.length).toBeLessThan(400);
  });
});
