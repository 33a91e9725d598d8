/**
 * A run as the end of the page's address: `figure-8-overwritten!figure-8@30` is a story with a bug
 * in the kernel at step 30, `5!vote-twice~t1.d12v` what a visitor did to five servers. After a part
 * of a story, `+12~t3` says that the visitor's own steps follow its step 12. `=3f2a` is the digest
 * of what was seen then. After `&` stands what an audit said of a moment.
 */
import { digestOfWorld } from "../../model-checker/raft/trace/trace.ts";
import { claimed, claimIn } from "./claim.ts";
import { clusterNamed } from "./cluster.ts";
import { claimText } from "./link.ts";
import { begin, type Moment, type Run, runLines } from "./run.ts";
import { lengthen, read, shorten } from "./short.ts";

const DIGEST_LENGTH = 4;

/** Where a visitor stands in a run. */
export interface Visit {
  readonly run: Run;
  readonly at: number;
  /** Why this is not what the address was made of; null: it is. */
  readonly outdated: string | null;
}

function digestAt({ moments }: Run, at: number): string {
  return digestOfWorld((moments[at] as Moment).outcome.world).slice(0, DIGEST_LENGTH);
}

export function addressOf({ run, at }: Pick<Visit, "run" | "at">): string {
  const { start, bug, moments, ownFrom } = run;
  const own = moments.slice(ownFrom).map(({ text }) => shorten(text));
  const prefix = own.length > 0 && clusterNamed(start) === null ? `+${ownFrom - 1}` : "";
  const steps = own.length > 0 ? `~${own.join(".")}` : "";
  const place = `@${at}${at === 0 ? "" : `=${digestAt(run, at)}`}`;
  const told = claimIn(run);
  const end = told === null ? "" : claimText(told.at, told.claim);
  return `${start}${bug === null ? "" : `!${bug}`}${place}${prefix}${steps}${end}`;
}

/** The parts of an address, each with the sign that it begins with. */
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

/**
 * The run that an address tells of.
 * @throws RangeError where the address is none, or names a story or a bug that does not exist.
 */
export function visitOf(address: string): Visit {
  const parts = ADDRESS.exec(address);
  if (parts === null) throw new RangeError(`“${address}” is no address of this page`);
  const [, start = "", bug = null, place, digest, prefix, steps, claimAt, told = ""] = parts;
  const fresh = begin(start, bug);
  const happened = steps === undefined ? fresh : withOwn(fresh, Number(prefix ?? 0) + 1, steps);
  const [rule = "", ...what] = read(told).split(": ");
  const claim = { rule, what: what.join(": ") };
  const run = claimAt === undefined ? happened : claimed(happened, Number(claimAt), claim);
  const last = run.moments.length - 1;
  const wanted = Number(place ?? (steps === undefined ? run.opening : last));
  const at = Math.min(last, wanted);
  const isSame = wanted === at && (digest === undefined || digest === digestAt(run, at));
  const why = run.stopped ?? (isSame ? null : "the same steps now lead to something else");
  return { run, at, outdated: steps === undefined && isSame ? null : why };
}

function withOwn(run: Run, ownFrom: number, steps: string): Run {
  const lines = steps.split(".").map((short) => ({ command: lengthen(short), note: null }));
  return { ...run, ...runLines(run.moments.slice(0, ownFrom), lines), ownFrom };
}
