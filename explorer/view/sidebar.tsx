/** The sidebar: the story, the current step, violations, the bug and the properties. */

import { signal } from "@preact/signals";
import type { Change, Patch } from "../../model-checker/raft/catalog/bugs/bug.ts";
import { bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import { CONFORMANCE } from "../../model-checker/raft/conformance/contract.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { actionSentence } from "../../model-checker/raft/trace/render/vocabulary.ts";
import { always, FAIR_PROGRESS, PROGRESS } from "../../spec/index.ts";
import { type Excerpt, excerpts, patches } from "../content.ts";
import { playRest } from "../model/autopilot.ts";
import { type Challenge, challenges } from "../model/challenges.ts";
import { ownIn } from "../model/claim.ts";
import type { Rule } from "../model/rules.ts";
import { coreProperties } from "../model/run.ts";
import { startSearch } from "../model/search-client.ts";
import {
  addressNow,
  at,
  challenge,
  firstViolationAt,
  frame,
  go,
  INTRO,
  isInStory,
  isIntro,
  narration,
  open,
  run,
  runWith,
  show,
  story,
  violation,
  violations,
} from "../model/store.ts";
import { storyAfter } from "../model/stories.ts";
import { Cluster } from "./cluster.tsx";
import { Legend } from "./legend.tsx";
import { Search } from "./search.tsx";
import { Share } from "./share.tsx";
import { ViolationBox } from "./violation-box.tsx";

export function Narration() {
  return (
    <aside class="narration" aria-live="polite">
      <ViolationAlert />
      <Story />
      <Step />
      <Stopped />
      <Next />
      <BackToBug />
      {isIntro.value && <Challenges title="Now you:" />}
    </aside>
  );
}

export function Checks() {
  return (
    <aside class="checks">
      <Bug />
      <Search />
      <Properties />
      <Legend />
    </aside>
  );
}

function Story() {
  const current = story.value;
  if (current === null) return <Sandbox />;
  if (!isInStory.value) return <Branched />;
  return (
    <section class={`story ${at.value > run.value.opening ? "" : "is-opening"}`}>
      {narration.value.split("\n").map((paragraph) => (
        <p key={paragraph}>{paragraph}</p>
      ))}
    </section>
  );
}

/** The user has branched off the story. */
function Branched() {
  const { start, bug, userFrom } = run.value;
  return (
    <section class="story">
      <p>You left the story after step {userFrom - 1}.</p>
      <button type="button" onClick={() => open(start, bug, userFrom - 1)}>
        Go back to it
      </button>
    </section>
  );
}

/** A cluster without a story. */
function Sandbox() {
  const { bug } = run.value;
  const { value: wanted } = challenge;
  const isOpen = wanted !== undefined && !violations.value.has(wanted.breaks);
  return (
    <section class={`story ${isOpen ? "is-challenge" : ""}`}>
      {isOpen && (
        <>
          <h2>{wanted.goal}</h2>
          <p>{wanted.how}</p>
        </>
      )}
      {wanted === undefined && bug !== null && firstViolationAt.value === null && (
        <p>
          These servers have a bug: {bugNamed(bug).about}. Can you make them violate a property?
        </p>
      )}
      {bug === null && (
        <Challenges title="These servers have no bug, so they always agree. Give them one:" />
      )}
      <Cluster />
    </section>
  );
}

function Challenges({ title, some = challenges }: { title: string; some?: readonly Challenge[] }) {
  if (some.length === 0) return null;
  return (
    <section class="after">
      <p>{title}</p>
      {some.map(({ bug, goal }) => (
        <button key={bug} type="button" onClick={() => open("3", bug)}>
          {goal}
        </button>
      ))}
    </section>
  );
}

function Step() {
  const { action, changes, summary, outcome, rule } = frame.value;
  if (action === null) return null;
  // The reason says more than the rule, which did not apply.
  const isIgnored = summary.some((phrase) => /^(ignores|rejects) it/.test(phrase));
  return (
    <section class="step">
      <h2>{actionSentence(action)}.</h2>
      {summary.length > 0 && (
        <p>
          {outcome.server} {summary.join(", ")}.
        </p>
      )}
      {rule !== null && !isIgnored && <p class="rule">{rule.says}</p>}
      <details>
        <summary>The rule in the code and the thesis, and all that changed</summary>
        {rule !== null && <Sources rule={rule} />}
        <ul>
          {changes.map((change) => (
            <li key={change}>{change}</li>
          ))}
        </ul>
      </details>
    </section>
  );
}

/** A rule's section of the thesis, its function in the kernel and its TLA+ action. */
function Sources({ rule: { thesis, handler, tla } }: { rule: Rule }) {
  const { bug } = run.value;
  const changes = bug === null ? [] : changesOf(bugNamed(bug));
  const names = [handler, tla].filter((name) => name !== null);
  return (
    <>
      <p>Ongaro's thesis, {thesis}</p>
      {names.map((name) => {
        const { file, line, text } = excerpts[name] as Excerpt;
        return (
          <figure key={name}>
            <figcaption>
              {file}, line {line}
            </figcaption>
            <pre>
              <code>
                <PatchedSource text={text} changes={changes} />
              </code>
            </pre>
          </figure>
        );
      })}
    </>
  );
}

/** Source text, with the seeded bug's patch as a diff. */
function PatchedSource({ text, changes }: { text: string; changes: readonly Change[] }) {
  const change = changes.find(({ find }) => text.includes(find.trimEnd()));
  if (change === undefined) return text;
  const [before, after = ""] = text.split(change.find.trimEnd());
  return (
    <>
      {before}
      <del>{change.find.trimEnd()}</del>
      <ins>{change.replace.trimEnd()}</ins>
      {after.replace(/^\n/, "")}
    </>
  );
}

/** Stories whose bug the user has seen. */
const seenLessons = new Set<string>();
/** The run with the bug, while the user sees the same without it. */
const lastWithBug = signal<Parameters<typeof show>[0] | null>(null);

function BackToBug() {
  const before = lastWithBug.value;
  const { start, bug } = run.value;
  if (before === null || bug !== null || start !== before.run.start) return null;
  return (
    <section class="after">
      <button type="button" onClick={() => show(before)}>
        Back to the bug
      </button>
    </section>
  );
}

/** At the end of a story: offers its bug, and the next story. */
function Next() {
  const current = story.value;
  const { frames, bug } = run.value;
  const isOver = isInStory.value && at.value === frames.length - 1;
  if (current === null || !isOver || violation.value !== null) return null;
  const next = storyAfter(current);
  const watch = (id: string, lesson: string | null) => () => {
    open(id, lesson);
    playRest();
  };
  return (
    <section class="after">
      {current.lesson !== null && bug === null && !seenLessons.has(current.id) && (
        <button type="button" class="next" onClick={watch(current.id, current.lesson)}>
          What if {bugNamed(current.lesson).about}?
        </button>
      )}
      {next !== null && (
        <button type="button" onClick={watch(next.id, null)}>
          Next story: {next.title}
        </button>
      )}
    </section>
  );
}

/** Why a run ends early. */
function Stopped() {
  const { stopped, frames, bug } = run.value;
  if (stopped === null || at.value < frames.length - 1 || violation.value !== null) return null;
  return (
    <section class="stopped">
      <p>
        What follows can no longer happen{bug === null ? "" : " with this kernel"}. {stopped}.
      </p>
    </section>
  );
}

function ViolationAlert() {
  const found = violation.value;
  if (found === null) return null;
  const { name, rule, why, position, own } = found;
  const { bug } = run.value;
  const isDone = name === challenge.value?.breaks;
  const isOnTheWay = challenge.value !== undefined && !isDone;
  const repair = () => {
    seenLessons.add(run.value.start);
    lastWithBug.value = { run: run.value, at: position };
    runWith({ bug: null }, position - 1);
    playRest();
  };
  return (
    <ViolationBox key={`${position} ${name}`}>
      {isIntro.value && <p class="lead">{INTRO.result}</p>}
      {isDone && <p class="lead">{challenge.value?.done}</p>}
      <h2>
        {own === "goal" ? "Reached" : "Violated"}: {titleOf(name)}
      </h2>
      <p>{why.sentence}</p>
      <Details lines={why.details} />
      <p class="rule">{rule}</p>
      {position !== at.value && (
        <button type="button" onClick={() => go(position)}>
          Go to step {position}, the {own === "goal" ? "goal" : "violation"}
        </button>
      )}
      {isOnTheWay && <p>The bug shows. Go on to your goal.</p>}
      {position === at.value && bug !== null && !isOnTheWay && own === undefined && (
        <button type="button" class="next" onClick={repair}>
          See the same without the bug
        </button>
      )}
      {isDone && <Share address={addressNow} />}
    </ViolationBox>
  );
}

/** The details of a violation. Indented lines are TLA+ values. */
function Details({ lines }: { lines: readonly string[] }) {
  const values = lines.filter((line) => line.startsWith(" "));
  return (
    <>
      {lines
        .filter((line) => !values.includes(line))
        .map((line) => (
          <p key={line}>{line}</p>
        ))}
      {values.length > 0 && (
        <details>
          <summary>The server's state in TLA+</summary>
          <pre>{values.map((line) => line.trim()).join("\n")}</pre>
        </details>
      )}
    </>
  );
}

/** The invariants, and the two properties of the background checks. */
const ALWAYS = [
  ...always,
  ...[CONFORMANCE, PROGRESS].map((name) => ({ name, rule: ruleOf(name) })),
];

/** The page cannot evaluate it, so it never gets a tick. */
function OwnProperty() {
  const found = ownIn(run.value);
  if (found === undefined) return null;
  const isViolated = found.own === "invariant" && violations.value.has(found.name);
  return (
    <li class={isViolated ? "is-broken" : "is-open"}>
      Your {found.own}: {found.name}
      <small>{found.why.sentence}</small>
    </li>
  );
}

function Properties() {
  const isBroken = (name: string): boolean => violations.value.has(name);
  const isCore = (name: string): boolean => coreProperties.some((it) => it.name === name);
  const first = ALWAYS.filter(({ name }) => isCore(name) || isBroken(name));
  const others = ALWAYS.filter((property) => !first.includes(property));
  return (
    <section class="properties">
      <h2>Properties</h2>
      <ul>
        <OwnProperty />
        {first.map(({ name, rule }) => (
          <li key={name} class={isBroken(name) ? "is-broken" : ""} title={rule}>
            {titleOf(name)}
            <small>{violations.value.get(name)?.why.sentence}</small>
          </li>
        ))}
      </ul>
      <details>
        <summary>and {others.length} more, which hold</summary>
        <ul>
          {others.map(({ name, rule }) => (
            <li key={name}>
              {titleOf(name)} <small>{rule}</small>
            </li>
          ))}
        </ul>
      </details>
    </section>
  );
}

function Bug() {
  const { bug: name } = run.value;
  if (name === null) return null;
  const bug = bugNamed(name);
  const changes = changesOf(bug);
  // The trace of a livelock ends where its cycle begins.
  const broken = run.value.frames.flatMap((frame) => frame.broken);
  const isUnshown = broken.every((it) => it.name === FAIR_PROGRESS);
  return (
    <section class="bug">
      <h2>The bug: {bug.about}</h2>
      {bug.source !== undefined && <p>Similar to {bug.source}.</p>}
      {isUnshown && (
        <button type="button" onClick={() => startSearch(null)}>
          Show me what it breaks
        </button>
      )}
      {challenge.value === undefined && (
        <Challenges title="Try it yourself:" some={challenges.filter((it) => it.bug === name)} />
      )}
      <details open={changes.length === 1 && bug.find.length + bug.replace.length < 300}>
        <summary>What it changes in {patches[name]?.map(({ path }) => path).join(" and ")}</summary>
        {changes.map(({ find, replace }) => (
          <pre key={find}>
            <code>
              <del>{unindented(find)}</del>
              {replace === "" ? null : <ins>{unindented(replace)}</ins>}
            </code>
          </pre>
        ))}
      </details>
    </section>
  );
}

function changesOf(bug: Patch): readonly Change[] {
  return [bug, ...(bug.also ?? [])];
}

/** Removes the common indentation. */
function unindented(text: string): string {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const indent = Math.min(...lines.map((line) => line.length - line.trimStart().length));
  return lines.map((line) => line.slice(indent)).join("\n");
}
