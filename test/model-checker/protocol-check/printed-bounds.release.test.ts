/** Each protocol here breaks under one fault alone: exactly if the printed bounds allow that fault. */
import { describe, expect, test } from "vitest";
import { checkProtocol, type Protocol, type ProtocolBounds } from "../../../model-checker/index.ts";
import { boundsText } from "../../../model-checker/protocol/format-bounds.ts";

type Log = readonly string[];

/** `b` logs what happens to it, each thing at most twice. */
const logging = (sent: Log, noticed: Log): Protocol<Log, string> => {
  const logged = (log: Log, what: string): Log =>
    noticed.includes(what) && log.filter((it) => it === what).length < 2 ? [...log, what] : log;
  return {
    processes: { a: [], b: [], c: [] },
    packets: sent.map((message) => ({ from: "a", to: "b", message })),
    step: (_name, log, event) => ({ next: "message" in event ? logged(log, event.message) : log }),
    restart: (name, log) => (name === "b" ? logged(log, "crash") : log),
    byzantineMessages: () => [{ to: "b", message: "forged" }],
    always: {},
  };
};

const FAULTS: readonly [words: RegExp, Protocol<Log, string>, shows: (log: Log) => boolean][] = [
  [/duplicated|1 duplication/, logging(["x"], ["x"]), (log) => log.length === 2],
  [/unordered/, logging(["x", "y"], ["x", "y"]), (log) => log.join("").includes("yx")],
  [/unordered|may be lost/, logging(["x", "y"], ["x", "y"]), (log) => log[0] === "y"],
  [/1 crash/, logging([], ["crash"]), (log) => log.length > 0],
  [/Byzantine: c/, logging([], ["forged"]), (log) => log.length > 0],
];

const NETWORKS: readonly ProtocolBounds[] = [
  {},
  { mergeEqual: true },
  { network: "unordered-duplicating" },
  { network: "fifo" },
];
const LOSSES = [{}, { loss: true }, { loss: false }];
const OTHERS = [{}, { duplications: 1 }, { crashes: 1 }, { byzantine: ["c"] }, { messages: 2 }];
const ALL = NETWORKS.flatMap((network) =>
  LOSSES.flatMap((loss) => OTHERS.map((other) => ({ ...network, ...loss, ...other }))),
);

describe.each(ALL)("with %j", (bounds) => {
  const printed = boundsText(bounds);

  test("a message that is sent once need not arrive, exactly if it may be lost", async () => {
    const arrives = { over: "all", holds: ({ b }: Record<string, Log>) => b?.[0] === "x" } as const;
    const { verdict, gaps } = await checkProtocol(
      { ...logging(["x"], ["x"]), eventually: { arrives } },
      { byzantine: [], ...bounds },
    );
    const mayBeLost = /may be (duplicated or )?lost/.test(printed);
    expect([verdict, gaps]).toEqual([mayBeLost ? "violated" : "exhausted", []]);
  });

  test.each(FAULTS)("every kind of property sees %s", async (words, protocol, shows) => {
    const never = { over: "process", holds: (log: Log) => !shows(log) } as const;
    const inNoStep = { over: "step", holds: ({ next }: { next: Log }) => !shows(next) } as const;
    for (const part of [
      { always: { never } },
      { always: { inNoStep } },
      { eventually: { never } },
    ]) {
      const { verdict } = await checkProtocol({ ...protocol, ...part }, bounds);
      expect(verdict).toBe(words.test(printed) ? "violated" : "exhausted");
    }
    const sometimes = { shows: { over: "process", holds: shows } } as const;
    const { unreached } = await checkProtocol({ ...protocol, sometimes }, bounds);
    expect(unreached).toEqual(words.test(printed) ? [] : ["shows"]);
  });
});
