/** The state of the Raft page. */
import { computed, signal } from "@preact/signals";
import type { Action, Refusal } from "../../model-checker/raft/model/world.ts";
import { addressOf, parseLink } from "./address.ts";
import { challengeIn } from "./challenges.ts";
import { History, notice } from "./history.ts";
import { after, type Frame, initialRun, type Run, type Violation, withUserSteps } from "./run.ts";
import { storyNamed } from "./stories.ts";

/** The run that the page opens with: a seeded bug causes a stale read. */
export const INTRO = {
  start: "read-at-follower",
  bug: "follower-reads-alone",
  title: "Three Raft servers, with a seeded bug.",
  about: "A follower skips ReadIndex. Every property is checked after each step.",
  result: "The seeded bug is caught. A client stored x, and a later read at n3 did not see it.",
} as const;

const intro = initialRun(INTRO.start, INTRO.bug);
export const runHistory = new History({ run: intro, at: intro.opening });
export const { run, at, frame, go, show, isPlaying } = runHistory;

/** Why the last action was refused, until another frame is shown. */
export const refusal = signal<string | null>(null);
frame.subscribe(() => {
  refusal.value = null;
});
/** The server that was chosen last. */
const wanted = signal("n1");
/** The message under the pointer. */
export const hovered = signal<string | null>(null);

export const world = computed(() => frame.value.outcome.world);
/** The server that keys act on. */
export const chosen = computed(() => {
  const names = world.value.configs.map(({ id }) => id);
  return names.includes(wanted.value) ? wanted.value : "n1";
});
export function addressNow(): string {
  return addressOf(runHistory.cursor);
}

export const story = computed(() => storyNamed(run.value.start));
export const isIntro = computed(
  () => run.value.start === INTRO.start && run.value.bug === INTRO.bug,
);
/** Whether the current frame is part of a story, and not the user's own. */
export const isInStory = computed(() => story.value !== null && at.value < run.value.userFrom);

/** The story's introduction at its opening, and later its latest note. */
export const narration = computed(() => {
  const { frames, opening } = run.value;
  const note = frames.slice(1, at.value + 1).findLast((it) => it.note !== null)?.note ?? "";
  if (at.value > opening) return note;
  const [title, about] = isIntro.value
    ? [INTRO.title, INTRO.about]
    : [`${story.value?.title}.`, story.value?.about];
  // Where the picture begins with earlier steps, it has no room for the title.
  return `${opening > 0 ? title : ""}\n${about ?? ""}\n${note}`.trim();
});

/** For each property, its first violation, up to the current frame. */
export const violations = computed(() => {
  const found = new Map<string, Violation & { readonly position: number }>();
  run.value.frames.slice(0, at.value + 1).forEach(({ broken }, position) => {
    for (const it of broken) if (!found.has(it.name)) found.set(it.name, { ...it, position });
  });
  return found;
});

export const firstViolationAt = computed(() => {
  const index = run.value.frames.findIndex(({ broken }) => broken.length > 0);
  return index === -1 || index > at.value ? null : index;
});

export const challenge = computed(() => challengeIn(run.value));
/** The frame in which the user met the challenge. */
const doneAt = computed(() => violations.value.get(challenge.value?.breaks ?? "")?.position);

/** The violation to show: the challenge's goal, else a current one, else the first one. */
export const violation = computed(() => {
  if (firstViolationAt.value === null) return null;
  const known = frame.value.broken.length > 0 ? at.value : firstViolationAt.value;
  const { frames } = run.value;
  const { broken } = frames[doneAt.value ?? known] as Frame;
  const name = (broken.find((it) => it.name === challenge.value?.breaks) ?? broken[0])?.name ?? "";
  return violations.value.get(name) ?? null;
});

/** @throws DamagedLink */
export function openLink(link: string): void {
  const { outdated, ...cursor } = parseLink(link);
  runHistory.replace(cursor);
  if (outdated === null) return;
  notice.value = `This no longer replays as it did when it was shared: ${outdated}.`;
}

export function open(start: string, bug: string | null, position?: number): void {
  const run = initialRun(start, bug);
  show({ run, at: position ?? run.opening });
}

/** The same steps with another kernel or in another cluster, as far as they can happen. */
export function runWith(change: Partial<Pick<Run, "start" | "bug">>, position = at.value): void {
  const { start, bug, frames, userFrom } = { ...run.value, ...change };
  const fresh = initialRun(start, bug);
  const own = frames.slice(userFrom).map(({ text }) => text);
  show({ run: own.length === 0 ? fresh : withUserSteps(fresh, userFrom, own), at: position });
}

export function choose(id: string): void {
  wanted.value = id;
}

/** Performs `action`. Later frames are dropped, unless the next one is this very action. */
export function act(action: Action | Refusal): void {
  const { frames, userFrom } = run.value;
  const index = at.value + 1;
  const next = "refused" in action ? action : after(frames.slice(0, index), action);
  if ("refused" in next) refusal.value = next.refused;
  else if (frames[index]?.text === next.text) go(index);
  else runHistory.branch(next, { userFrom: Math.min(userFrom, index), stopped: null });
}
