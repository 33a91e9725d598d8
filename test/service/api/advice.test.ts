/** An operator of the service cannot call `replaceMember`, so the API names the command. */
import * as Effect from "effect/Effect";
import { expect, it, onTestFinished } from "vitest";
import { RecentEvents } from "../../../service/recent-events.ts";
import { Stopped } from "../../../shell/base/errors.ts";
import { logFunctionOf } from "../../../shell/base/log.ts";
import { returnAdvice } from "../../../shell/participation/messages.ts";
import { host, stub } from "./host.ts";

const message = returnAdvice("n1");

it.each(["/ready", "/health", "/v1/kv/a", "/v1/status", "/v1/cluster", "/v1/events"])(
  "%s advises quorate members replace",
  async (path) => {
    const stopped = new Stopped({ message, code: "wrong-directory" });
    const server = stub({
      failed: Effect.succeed(stopped),
      read: Effect.fail(stopped),
      whyNot: () => stopped,
      status: Effect.map(stub({}).status, (it) => ({ ...it, trouble: message, alarms: [message] })),
    });
    const events = new RecentEvents();
    const logger = events.before({ info: () => {}, warn: () => {}, error: () => {} });
    logFunctionOf("n1", logger)("error", "failed", message);
    const { api, close } = await host(server, { events: () => events.latest });
    onTestFinished(close);
    const text = await (await fetch(api.url + path)).text();
    expect(text).toContain("run quorate members replace n1");
    expect(text).not.toContain("replaceMember");
  },
);
