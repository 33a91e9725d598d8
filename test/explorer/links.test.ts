/** Links of the explorer: each names one run, and a damaged one names none. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { addressOf, parseLink } from "../../explorer/model/address.ts";
import { linkTo } from "../../explorer/model/link.ts";
import { decodeAction, encodeAction } from "../../explorer/model/url-encoding.ts";
import * as protocols from "../../explorer/protocols/address.ts";
import { defaultBounds } from "../../model-checker/raft/model/bounds.ts";
import { PLAIN_ACTIONS } from "../../model-checker/raft/model/world.ts";
import { anyText } from "../tools/any-text.ts";

const KINDS = `pre-vote pre-vote-response request-vote request-vote-response append-entries
  append-entries-accepted append-entries-rejected heartbeat heartbeat-response install-snapshot
  timeout-now read-index read-index-response`.split(/\s+/);

const oneOf = (words: string) => fc.constantFrom(...words.split(" "));
const line = (...words: readonly fc.Arbitrary<string>[]) =>
  fc.tuple(fc.constantFrom(" ", " ", "  ", "\t"), ...words).map(([gap, ...all]) => all.join(gap));

const server = oneOf("n1 n2 n9 n10 x1 n");
const number = fc.nat(12).map(String);
const word = fc.oneof(anyText({ minLength: 1 }), oneOf("a x=1 % %20; 2v t1 _ *5f* request-vote"));
const message = fc
  .tuple(fc.constantFrom(...KINDS), fc.constantFrom("", "#1", "#2", "#12", "#01", "#"))
  .map((parts) => parts.join(""));

/** Each form of an action that `docs/formats.md` lists, and lines that only look like one. */
const action = fc.oneof(
  line(oneOf("deliver duplicate drop"), server, server, message),
  line(oneOf("deliver duplicate drop transfer disconnect snapshot-sent"), server, server),
  line(oneOf("snapshot-sent snapshot-failed"), server, server, number, number),
  line(fc.constantFrom(...PLAIN_ACTIONS), server),
  line(oneOf("snapshot"), server, number),
  line(oneOf("propose propose-batch read"), server, word),
  line(oneOf("propose propose-batch"), server, word, fc.oneof(word, message)),
  line(oneOf("configure"), server, oneOf("n1,n2 n1,n2+n3 n1,n2,n3+n4!")),
  line(oneOf("partition"), server, server, oneOf("|"), server),
  oneOf("heal"),
  word,
);

it("decoding undoes encoding for every action of a trace", async () => {
  await fc.assert(
    fc.property(action, (text) => {
      expect(encodeAction(text)).toMatch(/^[\w*,+|#-]+$/);
      expect(decodeAction(encodeAction(text))).toBe(text);
    }),
    { numRuns: 2000 },
  );
});

const schedule = ["timeout n1", "partition n1 | n2 n3", "propose n1 x=1", "timeout n2"];
const ofCommand = linkTo({ bounds: defaultBounds, bug: "vote-twice", schedule });
const ofPage = addressOf({ ...parseLink(ofCommand), at: 1 });
const paxos = protocols.parseProtocolAddress("paxos-forgets~0.1.0");

describe.each([
  ["the command", ofCommand, parseLink],
  ["the page", ofPage, parseLink],
  ["a protocol", protocols.addressOf(paxos!), protocols.parseProtocolAddress],
])("a link of %s", (_, link, parse) => {
  const isRefused = (text: string): boolean => {
    try {
      return parse(text) === null;
    } catch (error) {
      return String(error).includes("This link is damaged");
    }
  };

  it("opens", () => {
    expect(parse(link)).toMatchObject({ outdated: null });
  });

  it("is refused if it is cut anywhere, has a typo, or has text around it", () => {
    const damaged = [...link].flatMap((sign, i) => [
      link.slice(0, i),
      link.slice(0, i) + link.slice(i + 1),
      link.slice(0, i) + (sign === "1" ? "2" : "1") + link.slice(i + 1),
    ]);
    const inProse = [".", ",", ")", "1", " and", "'"].flatMap((it) => [link + it, it + link]);
    expect([...damaged, ...inProse].filter((text) => !isRefused(text))).toEqual([]);
  });
});

it.each(["3~t1.", "3~t1.d12z", "3~t1.d12v)", "3~t1.haste", "3~c1.t1.t2", "3+2~t1", "3@2=0000~t1"])(
  "the link %s, which has no checksum, is refused all the same",
  (link) => {
    expect(() => parseLink(link)).toThrow("This link is damaged");
  },
);
