/** ABD's tags grow without bound on a monotonic network, though they do in no real run. */
import { expect, test } from "vitest";
import { checkProtocol, type Protocol, toAll } from "../../../model-checker/index.ts";

interface Process {
  readonly tag: number;
  /** Of a writer: 0 before its write, 1 while it asks, 2 while it stores, 3 after it. */
  readonly phase?: number;
  readonly heard?: Readonly<Record<string, true>>;
}
interface Message {
  readonly phase: number;
  readonly tag: number;
}

const SERVERS = ["r", "s", "t"];
const WRITERS = ["v", "w", "x"];

/** The write of Attiya, Bar-Noy and Dolev. Each writer writes once, so no tag exceeds 3. */
function abd(cap: number): Protocol<Process, Message> {
  return {
    processes: Object.fromEntries([
      ...SERVERS.map((name) => [name, { tag: 0 }]),
      ...WRITERS.map((name) => [name, { tag: 0, phase: 0 }]),
    ]),
    inputs: (_, { phase }) => (phase === 0 ? ["write"] : []),
    step(_, process, event) {
      const begin = (phase: number, tag: number) =>
        tag > cap
          ? null
          : { next: { phase, tag, heard: {} }, sent: toAll(SERVERS, { phase, tag }) };
      if (event.kind === "input") return begin(1, 0);
      const { from, message } = event;
      const tag = Math.max(process.tag, message.tag);
      if (process.phase === undefined) {
        const answer = { phase: message.phase, tag: message.phase === 1 ? tag : 0 };
        return { next: { tag }, sent: toAll([from], answer) };
      }
      if (message.phase !== process.phase) return { next: process };
      const heard = { ...process.heard, [from]: true as const };
      if (Object.keys(heard).length < 2) return { next: { ...process, tag, heard } };
      return process.phase === 1 ? begin(2, tag + 1) : { next: { phase: 3, tag } };
    },
    always: { "tags are small": { over: "process", holds: ({ tag }) => tag <= WRITERS.length } },
    symmetry: [SERVERS],
  };
}

const OPTIONS = { threads: 1, maxStates: 400_000 };

test("without a cap, a note says that reductions are off and names the tag", async () => {
  const { isReduced, notes } = await checkProtocol(
    abd(Infinity),
    { network: "unordered-duplicating" },
    OPTIONS,
  );
  expect(isReduced).toBe(false);
  expect(notes.join("\n")).toMatch(/^Reductions are off: .* processes\.\w\.tag reaches \d+/m);
});

test("with a cap that no run reaches, they are on", async () => {
  const { isReduced, notes } = await checkProtocol(
    abd(3),
    { network: "unordered-duplicating" },
    OPTIONS,
  );
  expect(isReduced).toBe(true);
  expect(notes.join()).not.toContain("Reductions are off");
});
