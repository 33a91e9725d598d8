/**
 * An address is a run encoded as a URL fragment. `figure-8-overwritten!figure-8@30` is a story with
 * a seeded bug, at step 30. `5!vote-twice~t1.d12v` is a user's steps on five servers. `+12~t3`
 * branches off a story after its step 12. `=3f2a` is the digest of the state that was shown. A
 * claim follows `&`.
 */
import { digestOfWorld } from "../../model-checker/raft/trace/trace.ts";
import { claimIn, withClaim } from "./claim.ts";
import { clusterNamed } from "./cluster.ts";
import type { Cursor } from "./history.ts";
import { claimText } from "./link.ts";
import { type Frame, initialRun, type Run, runLines } from "./run.ts";
import { decodeAction, decodeText, encodeAction } from "./url-encoding.ts";

const DIGEST_LENGTH = 4;

export interface ParsedAddress extends Cursor<Run> {
  /** Why the run differs from the one that was shared, or null. */
  readonly outdated: string | null;
}

function digestAt({ frames }: Run, at: number): string {
  return digestOfWorld((frames[at] as Frame).outcome.world).slice(0, DIGEST_LENGTH);
}

export function addressOf({ run, at }: Cursor<Run>): string {
  const { start, bug, frames, userFrom } = run;
  const own = frames.slice(userFrom).map(({ text }) => encodeAction(text));
  const prefix = own.length > 0 && clusterNamed(start) === null ? `+${userFrom - 1}` : "";
  const steps = own.length > 0 ? `~${own.join(".")}` : "";
  const place = `@${at}${at === 0 ? "" : `=${digestAt(run, at)}`}`;
  const audited = claimIn(run);
  const end = audited === null ? "" : claimText(audited.at, audited.claim);
  return `${start}${bug === null ? "" : `!${bug}`}${place}${prefix}${steps}${end}`;
}

const ADDRESS = new RegExp(
  [
    /^([a-z0-9-]+)(?:!([\w-]+))?/,
    /(?:@(\d+)(?:=([0-9a-f]{4}))?)?/,
    /(?:\+(\d+))?(?:~([^&]*))?/,
    /(?:&(\d+)_(.+))?$/,
  ]
    .map(({ source }) => source)
    .join(""),
);

/** @throws RangeError if the address is malformed, or names an unknown story or bug. */
export function parseAddress(address: string): ParsedAddress {
  const parts = ADDRESS.exec(address);
  if (parts === null) throw new RangeError(`“${address}” is no address of this page`);
  const [, start = "", bug = null, place, digest, prefix, steps, claimAt, audited = ""] = parts;
  const fresh = initialRun(start, bug);
  const happened =
    steps === undefined ? fresh : withUserSteps(fresh, Number(prefix ?? 0) + 1, steps);
  const [rule = "", ...what] = decodeText(audited).split(": ");
  const claim = { rule, what: what.join(": ") };
  const run = claimAt === undefined ? happened : withClaim(happened, Number(claimAt), claim);
  const last = run.frames.length - 1;
  const wanted = Number(place ?? (steps === undefined ? run.opening : last));
  const at = Math.min(last, wanted);
  const isSame = wanted === at && (digest === undefined || digest === digestAt(run, at));
  const why = run.stopped ?? (isSame ? null : "the same steps now lead to something else");
  return { run, at, outdated: steps === undefined && isSame ? null : why };
}

function withUserSteps(run: Run, userFrom: number, steps: string): Run {
  const lines = steps.split(".").map((short) => ({ command: decodeAction(short), note: null }));
  return { ...run, ...runLines(run.frames.slice(0, userFrom), lines), userFrom };
}
