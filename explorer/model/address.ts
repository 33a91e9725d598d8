/**
 * An address is a run encoded as a URL fragment. `figure-8-overwritten!figure-8@30` is a story with
 * a seeded bug, at step 30. `5!vote-twice~t1.d12v` is a user's steps on five servers. `+12~t3`
 * branches off a story after its step 12. `=3f2a` is the digest of the state that was shown. A
 * claim follows `&`. `checksum.ts` puts a checksum in front of all that.
 */
import { type Claim, digestOfWorld } from "../../model-checker/raft/trace/trace.ts";
import { DamagedLink, hasChecksum, withChecksum, withoutChecksum } from "./checksum.ts";
import { claimIn, withClaim } from "./claim.ts";
import { clusterNamed } from "./cluster.ts";
import type { Cursor, Opened } from "./history.ts";
import { bugText, claimText } from "./link.ts";
import { type Frame, initialRun, type Run, withUserSteps } from "./run.ts";
import { decodeAction, decodeText, encodeAction } from "./url-encoding.ts";

const DIGEST_LENGTH = 4;

function digestAt({ frames }: Run, at: number): string {
  return digestOfWorld((frames[at] as Frame).outcome.world).slice(0, DIGEST_LENGTH);
}

export function addressOf({ run, at }: Cursor<Run>): string {
  const { start, bug, hasAssertions, frames, userFrom } = run;
  const own = frames.slice(userFrom).map(({ text }) => encodeAction(text));
  const prefix = own.length > 0 && clusterNamed(start) === null ? `+${userFrom - 1}` : "";
  const steps = own.length > 0 ? `~${own.join(".")}` : "";
  const place = `@${at}${at === 0 ? "" : `=${digestAt(run, at)}`}`;
  const audited = claimIn(run);
  const end = audited === null ? "" : claimText(audited.at, audited.claim);
  return withChecksum(`${start}${bugText(bug, hasAssertions)}${place}${prefix}${steps}${end}`);
}

const ADDRESS = new RegExp(
  [
    /^(?<start>[a-z0-9-]+)(?:!(?<bug>[\w-]+)(?<lax>!)?)?/,
    /(?:@(?<place>\d+)(?:=(?<digest>[0-9a-f]{4}))?)?/,
    /(?:(?:\+(?<prefix>\d+))?~(?<steps>[\w*,+|#-]+(?:\.[\w*,+|#-]+)*))?/,
    /(?:&(?<claimAt>\d+)_(?<claimed>[\w*,+|#-]+))?$/,
  ]
    .map(({ source }) => source)
    .join(""),
);

type Parts = Readonly<Record<string, string | undefined>>;

/** @throws DamagedLink if the link is malformed, or names an unknown story or bug. */
export function parseAddress(link: string): Opened<Run> {
  const parts: Parts | undefined = ADDRESS.exec(withoutChecksum(link))?.groups;
  if (parts === undefined) throw new DamagedLink();
  const { place, digest, prefix = 0, steps, claimAt, claimed = "" } = parts;
  const fresh = startOf(parts);
  const commands = steps?.split(".").map(decodeAction);
  const happened = commands ? withUserSteps(fresh, Number(prefix) + 1, commands) : fresh;
  const run = claimAt ? withClaim(happened, Number(claimAt), parseClaim(claimed)) : happened;
  const last = run.frames.length - 1;
  const wanted = Number(place ?? (steps === undefined ? run.opening : last));
  const at = Math.min(last, wanted);
  const isWhole = wanted === at && Number(claimAt ?? 0) <= last;
  const isSame = isWhole && (digest === undefined || digest === digestAt(run, at));
  const why = run.stopped ?? (isSame ? null : "the same steps now lead to something else");
  return { run, at, outdated: steps === undefined && isSame ? null : why };
}

/**
 * As `parseAddress`, for a link from outside. If one without a checksum does not replay, then a
 * typo is likelier than another kernel, and its first steps may already be another run.
 */
export function parseLink(link: string): Opened<Run> {
  const opened = parseAddress(link);
  if (opened.outdated === null || hasChecksum(link)) return opened;
  const { frames, stopped } = opened.run;
  throw new DamagedLink(
    stopped === null
      ? "its steps do not lead to the state that it names"
      : `step ${frames.length} cannot happen`,
  );
}

function startOf({ start = "", bug, lax }: Parts): Run {
  try {
    return initialRun(start, bug ?? null, lax === undefined);
  } catch (error) {
    throw error instanceof RangeError ? new DamagedLink(error.message) : error;
  }
}

function parseClaim(text: string): Claim {
  const [, rule, what] = /^(.+?): (.+)$/s.exec(decodeText(text)) ?? [];
  if (rule === undefined || what === undefined) throw new DamagedLink();
  return { rule, what };
}
