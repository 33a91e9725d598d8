/** What the page shows: one run, and where in it the visitor stands. */
import { batch, computed, signal } from "@preact/signals";
import type { Action } from "../../model-checker/raft/model/world.ts";
import { addressOf, type Visit, visitOf } from "./address.ts";
import { challengeIn } from "./challenges.ts";
import { after, begin, type Moment, type Run } from "./run.ts";
import { storyNamed } from "./stories.ts";

/** The first sight: a stale read, which a bug makes possible. */
export const FIRST = {
  start: "read-at-follower",
  bug: "follower-reads-alone",
  title: "Three servers must agree.",
  intro: "They run the real code of a Raft server, but with a bug. Watch what clients get to see.",
  told: "A client stored x. The next client asked n3, and did not find it.",
} as const;

export const run = signal<Run>(begin(FIRST.start, FIRST.bug));
export const at = signal(run.value.opening);
/** Changes that can be undone. */
const MOST_UNDONE = 100;
/** What was shown before each change, and what was undone. */
const changes = { before: [] as Shown[], undone: [] as Shown[] };
type Shown = Pick<Visit, "run" | "at">;

/** How often the visitor left a run that went on: the browser's history keeps what was left. */
export const forks = signal(0);
/** Why the last wish could not be granted. */
export const refusal = signal<string | null>(null);
/** What is wrong with the address or the file that the visitor came with, in a sentence. */
export const remark = signal<string | null>(null);
/** The server that was chosen last. */
const wanted = signal("n1");
/** The message that is pointed at. */
export const pointed = signal<string | null>(null);

export const moment = computed(() => run.value.moments[at.value] as Moment);
export const world = computed(() => moment.value.outcome.world);
/** The server that keys act on. */
export const chosen = computed(() => {
  const names = world.value.configs.map(({ id }) => id);
  return names.includes(wanted.value) ? wanted.value : "n1";
});
/** What shows others the same. */
export function addressNow(): string {
  return addressOf({ run: run.value, at: at.value });
}

export const story = computed(() => storyNamed(run.value.start));
export const isFirstSight = computed(
  () => run.value.start === FIRST.start && run.value.bug === FIRST.bug,
);
/** The story goes on from here as it was written. */
export const isTold = computed(() => story.value !== null && at.value < run.value.ownFrom);

/** What the story tells now: at its opening what it is about, then the latest note. */
export const telling = computed(() => {
  const { moments, opening } = run.value;
  const note = moments.slice(1, at.value + 1).findLast((it) => it.note !== null)?.note ?? "";
  if (at.value > opening) return note;
  const [title, about] = isFirstSight.value
    ? [FIRST.title, FIRST.intro]
    : [`${story.value?.title}.`, story.value?.about];
  // Where the picture begins with earlier steps, it has no room for the title.
  return `${opening > 0 ? title : ""}\n${about ?? ""}\n${note}`.trim();
});

/** The first moment in which each property broke, up to now. */
export const breaches = computed(() => {
  const found = new Map<string, number>();
  run.value.moments.slice(0, at.value + 1).forEach(({ broken }, i) => {
    for (const { name } of broken) if (!found.has(name)) found.set(name, i);
  });
  return found;
});

/** Where something broke first, up to now. */
export const firstBreach = computed(() => {
  const index = run.value.moments.findIndex(({ broken }) => broken.length > 0);
  return index === -1 || index > at.value ? null : index;
});

/** What the visitor may try here. */
export const dare = computed(() => challengeIn(run.value));
/** The moment in which the visitor reached it, up to now. */
const doneAt = computed(() => breaches.value.get(dare.value?.breaks ?? ""));

/** What to tell of: what the visitor tried to reach, what is broken now, or what broke before. */
export const breach = computed(() => {
  if (firstBreach.value === null) return null;
  const known = moment.value.broken.length > 0 ? at.value : firstBreach.value;
  const position = doneAt.value ?? known;
  const { broken } = run.value.moments[position] as Moment;
  const finding = broken.find(({ name }) => name === dare.value?.breaks) ?? broken[0];
  if (finding === undefined) return null;
  return { ...finding, position: breaches.value.get(finding.name) ?? position };
});

export function show(next: Shown): void {
  changes.before = [...changes.before.slice(-MOST_UNDONE), { run: run.value, at: at.value }];
  changes.undone = [];
  put(next);
}

function put({ run: next, at: position }: Shown): void {
  batch(() => {
    run.value = next;
    go(position);
  });
}

/** Takes back what the visitor did last, or what was taken back. */
export function undo(isAgain: boolean): void {
  const { before, undone } = changes;
  const next = (isAgain ? undone : before).pop();
  if (next === undefined) return;
  (isAgain ? before : undone).push({ run: run.value, at: at.value });
  put(next);
}

/** Goes where an address leads, or says why that is impossible. */
export function visit(address: string): void {
  try {
    const found = visitOf(address);
    put(found);
    remark.value =
      found.outdated === null
        ? null
        : `This no longer replays as it did when it was shared: ${found.outdated}.`;
  } catch (error) {
    remark.value = `This link cannot be opened: ${(error as Error).message}.`;
  }
}

export function open(start: string, bug: string | null, position?: number): void {
  remark.value = null;
  const run = begin(start, bug);
  show({ run, at: position ?? run.opening });
}

/** The same steps with another kernel or in another cluster, as far as they can happen. */
export function runWith(change: Partial<Pick<Run, "start" | "bug">>, position = at.value): void {
  remark.value = null;
  const address = addressOf({ run: { ...run.value, ...change }, at: position });
  // What is seen may differ now.
  show(visitOf(address.replace(/=\w{4}/, "")));
}

export function choose(id: string): void {
  wanted.value = id;
}

export function go(position: number): void {
  refusal.value = null;
  at.value = Math.max(0, Math.min(run.value.moments.length - 1, position));
}

/** Lets `action` happen now. What was to come is forgotten, unless it is just this. */
export function act(action: Action): void {
  remark.value = null;
  const { moments: known, ownFrom } = run.value;
  const past = known.slice(0, at.value + 1);
  const next = after(past, action);
  if ("refused" in next) {
    refusal.value = next.refused;
    return;
  }
  if (known[at.value + 1]?.text !== next.text) {
    if (past.length < known.length) forks.value += 1;
    const own = Math.min(ownFrom, past.length);
    const moments = [...past, next];
    return show({ run: { ...run.value, moments, ownFrom: own, stopped: null }, at: past.length });
  }
  show({ run: run.value, at: past.length });
}
