/**
 * A run of a protocol as a URL fragment: `NAME!OPTIONS=DIGEST~STEP.STEP+GOAL.AGAIN@POSITION`, where
 * all but the name may be absent. The options are letters for `ModelOptions`, `DIGEST` is that of
 * the run's end, and a lasso follows `+`. `model/checksum.ts` puts a checksum in front.
 *
 * A step is the digest of its action, so it means the same after the user has edited her file.
 * A shorter one is an index among the enabled actions, as in links of version 1.
 */
import { digestOf, encode } from "../../model-checker/search/canonical.ts";
import { DamagedLink, hasChecksum, withChecksum, withoutChecksum } from "../model/checksum.ts";
import type { Cursor, Opened } from "../model/history.ts";
import { OWN } from "./own.ts";
import {
  type Frame,
  goalsOf,
  initialRun,
  type Option,
  optionsAfter,
  type ProtocolRun,
  violatedIn,
  withLasso,
} from "./run.ts";

const DIGEST_LENGTH = 6;

/** `encode` sorts keys, which would make two different actions equal if their order counts. */
function digestOfStep({ keepsKeyOrder }: ProtocolRun, { action }: Frame): string {
  return digestOf(keepsKeyOrder ? JSON.stringify(action) : encode(action)).slice(0, DIGEST_LENGTH);
}

function digestOfEnd(run: ProtocolRun): string {
  const end = [run.frames.at(-1)?.visit.state, violatedIn(run)];
  return digestOf(encode(end)).slice(0, DIGEST_LENGTH);
}

export function addressOf({ run, at }: Cursor<ProtocolRun>): string {
  const { name, frames, lasso, consumesMessages, keepsKeyOrder } = run;
  const options = `${consumesMessages ? "c" : ""}${keepsKeyOrder ? "k" : ""}`;
  const steps = frames.slice(1).map((frame) => digestOfStep(run, frame));
  const parts = [
    name,
    options === "" ? "" : `!${options}`,
    steps.length === 0 ? "" : `=${digestOfEnd(run)}~${steps.join(".")}`,
    lasso === null ? "" : `+${goalsOf(run).indexOf(lasso.property)}.${lasso.again}`,
    at === steps.length ? "" : `@${at}`,
  ];
  return withChecksum(parts.join(""));
}

const ADDRESS = new RegExp(
  [
    /^[a-z0-9-]+(?:!(?<options>c?k?))?(?:=(?<digest>[0-9a-f]{6}))?/,
    /(?:~(?<steps>[a-z0-9]+(?:\.[a-z0-9]+)*))?/,
    /(?:\+(?<goal>\d+)\.(?<again>\d+))?(?:@(?<position>\d+))?$/,
  ]
    .map(({ source }) => source)
    .join(""),
);

/** The name of the protocol, or of the story, with which a link begins. @throws DamagedLink */
export function nameIn(link: string): string {
  return /^[a-z0-9-]*/.exec(withoutChecksum(link))?.[0] ?? "";
}

/**
 * Null if the link names no protocol.
 * @throws DamagedLink
 */
export function parseProtocolAddress(link: string): Opened<ProtocolRun> | null {
  const parts = ADDRESS.exec(withoutChecksum(link))?.groups;
  if (parts === undefined) throw new DamagedLink();
  const { options = "", digest, goal, again, position } = parts;
  const start = initialRun(nameIn(link), {
    consumesMessages: options.includes("c"),
    keepsKeyOrder: options.includes("k"),
  });
  if (start === undefined) return null;
  const steps = parts["steps"]?.split(".") ?? [];
  const wanted = Number(position ?? steps.length);
  if (wanted > steps.length) throw new DamagedLink();
  const taken = withSteps(start, steps);
  const { length } = taken.frames;
  if (length <= steps.length) {
    if (!hasChecksum(link)) throw new DamagedLink(`step ${length} cannot happen`);
    const outdated = `The protocol has changed: step ${length} of this link can no longer happen.`;
    return { run: taken, at: Math.min(wanted, length - 1), outdated };
  }
  const run = withLasso(taken, goalsOf(taken)[Number(goal)], Number(again));
  return { run, at: wanted, outdated: doubtAbout(run, digest) };
}

/** `run` with as many of `steps` as can happen. */
function withSteps(run: ProtocolRun, steps: readonly string[]): ProtocolRun {
  const frames = [...run.frames];
  for (const step of steps) {
    const isMeant = (it: Option): boolean =>
      step === (step.length === DIGEST_LENGTH ? digestOfStep(run, it) : it.choice.toString(36));
    const option = optionsAfter(run, frames.at(-1) as Frame).find(isMeant);
    if (option === undefined) break;
    frames.push(option);
  }
  return { ...run, frames };
}

/** Why `run` may not be the one that a link with this digest was made of, or null. */
function doubtAbout(run: ProtocolRun, digest: string | undefined): string | null {
  if (digest !== undefined) {
    const isSame = digest === digestOfEnd(run);
    return isSame ? null : "The protocol has changed: the same steps now lead to something else.";
  }
  const mayHaveChanged = run.name === OWN && !run.entry.isRecording && run.frames.length > 1;
  return mayHaveChanged
    ? "This link only numbers its steps. If your file has changed since, this may be another run."
    : null;
}
