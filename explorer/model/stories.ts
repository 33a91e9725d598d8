/**
 * Stories are the interaction scripts of `test/scripts`, in teaching order. A script's comments are
 * its narration.
 */

import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import type { World } from "../../model-checker/raft/model/world.ts";
import { worldOfScript } from "../../model-checker/raft/trace/script.ts";
import { scripts } from "../content.ts";

export interface Line {
  readonly command: string;
  /** The narration before this step. */
  readonly note: string | null;
  /** A step of the setup, before the story opens. */
  readonly isSetup?: boolean;
  /** A script has more commands than a schedule, and goes on after an action that is refused. */
  readonly isOfScript?: boolean;
  /** What the script says that this action changes, if the action is alone in its block. */
  readonly output?: string;
}

export interface Story {
  /** The script's name. */
  readonly id: string;
  /** Its first sentence. */
  readonly title: string;
  /** The introduction. */
  readonly about: string;
  readonly lines: readonly Line[];
  /** Lines of the script that store logs before anything happens. */
  readonly logs: readonly string[];
  /** The seeded bug that removes the rule that the story is about, or null. */
  readonly lesson: string | null;
  readonly startWith: (kernel: Kernel) => World;
}

/** Script names by chapter. The first chapter assumes no knowledge of Raft. */
const CHAPTERS: Readonly<Record<string, readonly string[]>> = {
  "Raft in fourteen stories": [
    "first-election",
    "write-without-one",
    "split-vote",
    "read-at-follower",
    "partition-and-heal",
    "new-leader-commits",
    "figure-7-repair",
    "figure-8-overwritten",
    "pre-vote-spares-the-leader",
    "snapshot-for-a-laggard",
    "leadership-transfer",
    "lease-stale-read",
    "membership-joint",
    "membership-2015",
  ],
  "More elections": [
    "stale-leader",
    "dueling-candidates",
    "check-quorum",
    "stickiness",
    "campaign-on-request",
    "transfer-given-up",
  ],
  "More of the log": ["lost-append-entries", "reordered-append-entries", "figure-8-committed"],
  "Disks and crashes": ["crash-before-persist", "crash-after-persist", "early-sends"],
  "More reads": [
    "read-index",
    "read-late-answer",
    "lease-read",
    "lease-restart",
    "lease-after-transfer",
  ],
  "More snapshots": [
    "snapshot-lost",
    "snapshot-crash",
    "snapshot-joins",
    "snapshot-of-a-known-prefix",
    "snapshot-overtaken",
  ],
  "More membership changes": [
    "learner",
    "membership-learner",
    "membership-commits-twice",
    "membership-inherited",
    "membership-rolled-back",
    "membership-remove-leader",
    "removed-voter-still-needed",
  ],
};

/** With this bug, the story's steps end in a violation. */
const LESSONS: Readonly<Record<string, string>> = {
  "split-vote": "vote-twice",
  "read-at-follower": "follower-reads-alone",
  "figure-8-overwritten": "figure-8",
  "lease-stale-read": "restart-forgets-promise",
  "membership-2015": "single-server-change",
};

/** A chapter of the list of stories. */
export interface Chapter {
  readonly title: string;
  readonly stories: readonly Story[];
}

const listed = Object.values(CHAPTERS).flat();
/** Scripts that have no chapter yet. */
const others = Object.keys(scripts).filter((name) => !listed.includes(name));

export const chapters: readonly Chapter[] = Object.entries({ ...CHAPTERS, Others: others })
  .filter(([, names]) => names.length > 0)
  .map(([title, names]) => ({ title, stories: names.map(readStory) }));
const stories: readonly Story[] = chapters.flatMap((chapter) => chapter.stories);

/** The story that comes next in its chapter, or null. */
export function storyAfter({ id }: Story): Story | null {
  const chapter = chapters.find((it) => it.stories.some((story) => story.id === id));
  const at = chapter?.stories.findIndex((story) => story.id === id) ?? 0;
  return chapter?.stories[at + 1] ?? null;
}

/** The story of that name, or null. */
export function storyNamed(id: string): Story | null {
  return stories.find((story) => story.id === id) ?? null;
}

function readStory(id: string): Story {
  const text = scripts[id] ?? "";
  const paragraphs = text.split("\n\n");
  const begins = paragraphs.findIndex((it) => isBlock(it) && it.split("\n").some(isAction));
  const [title = "", ...about] = proseOf(paragraphs.slice(0, begins).join("\n\n"));
  const head = paragraphs.filter((it) => !isBlock(it)).join("\n");
  return {
    id,
    title: title.replace(/\.$/, ""),
    about: about.join("\n"),
    lines: readLines(paragraphs.slice(begins).join("\n\n")),
    logs: head.split("\n").filter((line) => line.startsWith("durable ")),
    lesson: LESSONS[id] ?? null,
    startWith: (kernel) => worldOfScript(head, kernel),
  };
}

/** The actions of a script, each with its narration. */
export function readLines(text: string): readonly Line[] {
  const lines: Line[] = [];
  let comments = "";
  for (const paragraph of text.split("\n\n")) {
    // The expected output follows the dashes.
    const [input = "", rest = ""] = `${paragraph}\n`.split("\n----\n");
    const isAlone = input.split("\n").filter((line) => /^[^#]/.test(line)).length === 1;
    const output = rest.replace(/\s+$/gm, "");
    for (const line of input.split("\n")) {
      if (!isBlock(paragraph) || !isAction(line)) {
        comments += `${line}\n`;
        continue;
      }
      const note = proseOf(comments).join("\n");
      const command = line.replace(/^quietly /, "");
      const isSetup = command !== line && lines.every((it) => it.isSetup);
      const expected = isAlone && command === line && output !== "" && { output };
      lines.push({ command, note: note || null, isSetup, isOfScript: true, ...expected });
      comments = "";
    }
    comments += "\n";
  }
  return lines;
}

function isBlock(text: string): boolean {
  return text.split("\n").includes("----");
}

function isAction(line: string): boolean {
  return !/^(#|----|show|expect|bound|durable|\s*$)/.test(line);
}

/** The paragraphs that comments make. */
function proseOf(text: string): readonly string[] {
  const lines = text.split("\n").filter((line) => line === "" || line.startsWith("#"));
  return lines
    .map((line) => line.replace(/^# ?/, ""))
    .join("\n")
    .split(/\n{2,}/)
    .map((paragraph) => paragraph.replaceAll("\n", " ").trim())
    .filter((paragraph) => paragraph !== "");
}
