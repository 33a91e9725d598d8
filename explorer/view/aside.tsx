/** What is told and what is true: the story, this step and its rule; the properties and the bug. */
import { signal } from "@preact/signals";
import type { Change, Patch } from "../../model-checker/raft/bugs/bug.ts";
import { bugNamed } from "../../model-checker/raft/bugs/index.ts";
import { CONFORMANCE } from "../../model-checker/raft/conformance/contract.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import { always, PROGRESS } from "../../spec/index.ts";
import { type Passage, passages, patches } from "../content.ts";
import { isPlaying, play } from "../model/autopilot.ts";
import { type Challenge, challenges } from "../model/challenges.ts";
import { deed } from "../model/format.ts";
import type { Rule } from "../model/rules.ts";
import { core } from "../model/run.ts";
import { startSearch } from "../model/search-client.ts";
import {
  addressNow,
  at,
  breach,
  breaches,
  dare,
  FIRST,
  firstBreach,
  go,
  isFirstSight,
  isTold,
  moment,
  open,
  run,
  runWith,
  show,
  story,
  telling,
} from "../model/store.ts";
import { storyAfter } from "../model/stories.ts";
import { Cluster } from "./cluster.tsx";
import { Key } from "./guide.tsx";
import { Search } from "./search.tsx";
import { Share } from "./share.tsx";

export function Telling() {
  return (
    <aside class="telling" aria-live="polite">
      <Breach />
      <Story />
      <Step />
      <Stopped />
      <Next />
      <Again />
      {isFirstSight.value && <Dares title="Now you:" />}
    </aside>
  );
}

export function Facts() {
  return (
    <aside class="facts">
      <Bug />
      <Search />
      <Properties />
      <Key />
    </aside>
  );
}

function Story() {
  const told = story.value;
  if (told === null) return <Own />;
  if (!isTold.value) return <Left />;
  return (
    <section class={`story ${at.value > run.value.opening ? "" : "is-opening"}`}>
      {telling.value.split("\n").map((paragraph) => (
        <p key={paragraph}>{paragraph}</p>
      ))}
    </section>
  );
}

/** The visitor does something else than the story tells. */
function Left() {
  const { start, bug, ownFrom } = run.value;
  return (
    <section class="story">
      <p>You left the story after step {ownFrom - 1}.</p>
      <button type="button" onClick={() => open(start, bug, ownFrom - 1)}>
        Go back to it
      </button>
    </section>
  );
}

/** A cluster that the visitor leads into trouble. */
function Own() {
  const { bug } = run.value;
  const { value: wanted } = dare;
  const isOpen = wanted !== undefined && !breaches.value.has(wanted.breaks);
  return (
    <section class={`story ${isOpen ? "is-dare" : ""}`}>
      {isOpen && (
        <>
          <h2>{wanted.goal}</h2>
          <p>{wanted.how}</p>
        </>
      )}
      {wanted === undefined && bug !== null && firstBreach.value === null && (
        <p>These servers have a bug: {bugNamed(bug).about}. Can you make them break a rule?</p>
      )}
      {bug === null && (
        <Dares title="These servers have no bug, so they always agree. Give them one:" />
      )}
      <Cluster />
    </section>
  );
}

/** Ways to begin, each with a bug. */
function Dares({ title, some = challenges }: { title: string; some?: readonly Challenge[] }) {
  if (some.length === 0) return null;
  return (
    <section class="after">
      <p>{title}</p>
      {some.map(({ bug, goal }) => (
        <button
          key={bug}
          type="button"
          onClick={() => {
            isPlaying.value = false;
            open("3", bug);
          }}
        >
          {goal}
        </button>
      ))}
    </section>
  );
}

function Step() {
  const { action, changes, news, outcome, rule } = moment.value;
  if (action === null) return null;
  // The reason says more than the rule, which did not apply.
  const isIgnored = news[0]?.startsWith("ignores it") === true;
  return (
    <section class="step">
      <h2>{deed(action)}.</h2>
      {news.length > 0 && (
        <p>
          {outcome.server} {news.join(", ")}.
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

const ONLINE = "https://github.com/quorate-raft/quorate/blob/main/";

/** Where a rule stands: in the thesis, the kernel and the specification. */
function Sources({ rule: { thesis, handler, tla } }: { rule: Rule }) {
  const { bug } = run.value;
  const changes = bug === null ? [] : changesOf(bugNamed(bug));
  const names = [handler, tla].filter((name) => name !== null);
  return (
    <>
      <p>Ongaro's thesis, {thesis}</p>
      {names.map((name) => {
        const { file, line, text } = passages[name] as Passage;
        const last = line + text.split("\n").length - 1;
        return (
          <figure key={name}>
            <figcaption>
              <a href={`${ONLINE}${file}#L${line}-L${last}`}>
                {file}, line {line}
              </a>
            </figcaption>
            <pre>
              <code>
                <Changed text={text} changes={changes} />
              </code>
            </pre>
          </figure>
        );
      })}
    </>
  );
}

/** The text of a rule, with what the bug changes in it. */
function Changed({ text, changes }: { text: string; changes: readonly Change[] }) {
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

/** Stories whose bug the visitor has seen. */
const learnt = new Set<string>();
/** What the visitor saw last with a bug, before it went without. */
const repaired = signal<Parameters<typeof show>[0] | null>(null);

/** The way back to the bug. */
function Again() {
  const before = repaired.value;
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

/** At the end of a story: what would happen without its rule, and the story that follows. */
function Next() {
  const told = story.value;
  const { moments, bug } = run.value;
  const isOver = isTold.value && at.value === moments.length - 1;
  if (told === null || !isOver || breach.value !== null) return null;
  const next = storyAfter(told);
  const watch = (id: string, lesson: string | null) => () => {
    open(id, lesson);
    if (!isPlaying.value) play();
  };
  return (
    <section class="after">
      {told.lesson !== null && bug === null && !learnt.has(told.id) && (
        <button type="button" class="next" onClick={watch(told.id, told.lesson)}>
          What if {bugNamed(told.lesson).about}?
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

/** Why a run ends before its time. */
function Stopped() {
  const { stopped, moments, bug } = run.value;
  if (stopped === null || at.value < moments.length - 1 || breach.value !== null) return null;
  return (
    <section class="stopped">
      <p>
        What follows can no longer happen{bug === null ? "" : " with this kernel"}. {stopped}.
      </p>
    </section>
  );
}

function Breach() {
  const found = breach.value;
  if (found === null) return null;
  const { name, rule, why, position } = found;
  const { bug } = run.value;
  const isDone = name === dare.value?.breaks;
  const isOnTheWay = dare.value !== undefined && !isDone;
  const repair = () => {
    learnt.add(run.value.start);
    repaired.value = { run: run.value, at: position };
    runWith({ bug: null }, position - 1);
    if (!isPlaying.value) play();
  };
  return (
    <section class="breach" role="alert">
      {isFirstSight.value && <p class="lead">{FIRST.told}</p>}
      {isDone && <p class="lead">{dare.value?.done}</p>}
      <h2>{name}: broken</h2>
      <p>{why.sentence}</p>
      <Details lines={why.details} />
      <p class="rule">{rule}</p>
      {position !== at.value && (
        <button type="button" onClick={() => go(position)}>
          Go to step {position}, where it broke
        </button>
      )}
      {isOnTheWay && <p>The bug shows. Go on to your goal.</p>}
      {position === at.value && bug !== null && !isOnTheWay && (
        <button type="button" class="next" onClick={repair}>
          See the same without the bug
        </button>
      )}
      {isDone && <Share end={addressNow} />}
    </section>
  );
}

/** More about what is broken. Lines that are indented are values of the specification. */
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
          <summary>The server in the words of the specification</summary>
          <pre>{values.map((line) => line.trim()).join("\n")}</pre>
        </details>
      )}
    </>
  );
}

/** What must always hold, with the two rules that a worker examines. */
const ALWAYS = [
  ...always,
  ...[CONFORMANCE, PROGRESS].map((name) => ({ name, rule: ruleOf(name) })),
];

function Properties() {
  const { broken } = moment.value;
  const isBroken = (name: string): boolean => breaches.value.has(name);
  const isCore = (name: string): boolean => core.some((it) => it.name === name);
  const first = ALWAYS.filter(({ name }) => isCore(name) || isBroken(name));
  const others = ALWAYS.filter((property) => !first.includes(property));
  return (
    <section class="properties">
      <h2>What must always hold</h2>
      <ul>
        {first.map(({ name, rule }) => (
          <li key={name} class={isBroken(name) ? "is-broken" : ""} title={rule}>
            {name}
            <small>
              {broken.find((it) => it.name === name)?.why.sentence ??
                (isBroken(name) && `It broke in step ${breaches.value.get(name)}.`)}
            </small>
          </li>
        ))}
      </ul>
      <details>
        <summary>and {others.length} more, which hold</summary>
        <ul>
          {others.map(({ name, rule }) => (
            <li key={name}>
              {name} <small>{rule}</small>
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
  return (
    <section class="bug">
      <h2>The bug: {bug.about}</h2>
      {bug.source !== undefined && <p>Found in {bug.source}.</p>}
      {run.value.moments.every(({ broken }) => broken.length === 0) && (
        <button type="button" onClick={() => startSearch(null)}>
          Show me what it breaks
        </button>
      )}
      {dare.value === undefined && (
        <Dares title="Try it yourself:" some={challenges.filter((it) => it.bug === name)} />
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

/** The lines moved to the left as far as they go together. */
function unindented(text: string): string {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const indent = Math.min(...lines.map((line) => line.length - line.trimStart().length));
  return lines.map((line) => line.slice(indent)).join("\n");
}
