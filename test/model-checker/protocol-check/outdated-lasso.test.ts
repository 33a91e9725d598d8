/** A saved violation of liveness, replayed after the protocol has changed. */
import { expect, it } from "vitest";
import { checkProtocol, type Protocol, replayProtocol } from "../../../model-checker/index.ts";
import { formatProtocolTrace } from "../../../model-checker/protocol-check/trace-file.ts";

const retrying = (counts: boolean): Protocol<{ isWaiting: boolean; tries: number }, never> => ({
  processes: { x: { isWaiting: false, tries: 0 } },
  inputs: (_, { isWaiting, tries }) => (isWaiting ? ["timeout"] : tries > 0 ? [] : ["try"]),
  step: (_, { isWaiting }) => ({ next: { isWaiting: !isWaiting, tries: counts ? 1 : 0 } }),
  always: { anything: { over: "process", holds: () => true } },
  eventually: { done: { over: "process", holds: () => false } },
});

it("a cycle that a fix has turned into a dead end is shown as a dead end", async () => {
  const { violation } = await checkProtocol(retrying(false), {});
  const trace = formatProtocolTrace({}, violation!);
  expect(() => replayProtocol(retrying(false), trace)).toThrow("Then, for ever");
  expect(() => replayProtocol(retrying(true), trace)).toThrow("Nothing more has to happen");
});
