/** Load: `wrk` with a script in Lua, and a loader that puts every key once. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { start } from "./process.ts";
import { KEY_DIGITS, type Template } from "./system.ts";

/** The result of one load run; latencies in microseconds. */
export interface Point {
  /** Requests that were answered with success: in all, and a second. */
  readonly done: number;
  readonly perSecond: number;
  readonly p50: number;
  readonly p99: number;
  /** Answers with another status, connections that broke, requests that took over 10 s. */
  readonly errors: number;
  /** Only our own loads know these two. */
  readonly slowest?: number;
  readonly newTerms?: number;
}

/** A load: so many requests in flight, for so long, on the keys below `keys`. */
export interface Run {
  readonly inFlight: number;
  readonly seconds: number;
  readonly keys: number;
  /** For `wrk`: each request has a connection of its own. */
  readonly reconnects?: boolean;
}

interface Summary {
  readonly requests: number;
  readonly errors: number;
  readonly refused: number;
  readonly microseconds: number;
  readonly p50: number;
  readonly p99: number;
}

/** A text as an expression of Lua, in which the key stands where `KEY` was. */
function luaText(text: string): string {
  return text
    .split("KEY")
    .map((part) => JSON.stringify(part))
    .join(" .. key .. ");
}

/**
 * The script draws random keys below `keys`, and prints a line of JSON at the end. Without a new
 * seed, each run would write the same keys, and the server would hold fewer than its peer.
 */
function luaScript({ method, path, body }: Template, { keys, reconnects }: Run): string {
  return `math.randomseed(${randomInt(2 ** 31)})
local headers = { ["Content-Type"] = "application/json" }
${reconnects ? 'headers["Connection"] = "close"' : ""}
request = function()
  local key = string.format("%0${KEY_DIGITS}d", math.random(0, ${keys - 1}))
  local body = ${body === "" ? "nil" : luaText(body)}
  return wrk.format("${method}", ${luaText(path)}, headers, body)
end
done = function(summary, latency)
  local e = summary.errors
  local broken = e.connect + e.read + e.write + e.timeout
  io.write(string.format(
    '{"requests":%d,"refused":%d,"errors":%d,"microseconds":%d,"p50":%d,"p99":%d}\\n',
    summary.requests, e.status, e.status + broken, summary.duration,
    latency:percentile(50), latency:percentile(99)))
end
`;
}

/** Runs `wrk` against `url` with a connection for each request in flight; its script goes to `place`. */
export async function runLoad(
  url: string,
  template: Template,
  run: Run,
  place: string,
): Promise<Point> {
  const script = join(place, "load.lua");
  writeFileSync(script, luaScript(template, run));
  const counts = ["-t", "1", "-c", String(run.inFlight), "-d", `${Math.ceil(run.seconds)}s`];
  const child = start("wrk", [...counts, "--timeout", "10s", "-s", script, url], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout?.on("data", (chunk: Buffer) => (output += chunk.toString()));
  await once(child, "close");
  const line = output.split("\n").find((it) => it.startsWith("{"));
  if (line === undefined) throw new Error(`wrk against ${url} gave no figures: ${output}`);
  const { requests, refused, errors, microseconds, p50, p99 } = JSON.parse(line) as Summary;
  const done = requests - refused;
  return { done, perSecond: done / (microseconds / 1e6), p50, p99, errors };
}
