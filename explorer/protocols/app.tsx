/** The protocol page: each process as a table of its state, with its enabled actions. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { explanationOf } from "../../model-checker/protocol/explained-properties.ts";
import { boundsText } from "../../model-checker/protocol/format-bounds.ts";
import { textOf } from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolAction } from "../../model-checker/protocol/protocol.ts";
import { contentOf, fieldsOf } from "../../model-checker/protocol/values/packed.ts";
import { encode } from "../../model-checker/search/canonical.ts";
import { HeaderTools } from "../view/header-tools.tsx";
import { PlaybackControls } from "../view/playback-controls.tsx";
import { ViolationBox } from "../view/violation-box.tsx";
import { howItWorks, protocolGroups, protocolNamed } from "./catalog.ts";
import { OWN } from "./own.ts";
import { locatedMessage } from "./own-module.ts";
import { type Frame, goalsOf, type Option, thrownAt } from "./run.ts";
import type { ProtocolReport } from "./search.ts";
import { Steps, steps } from "./steps.tsx";
import {
  addressNow,
  at,
  checkAll,
  choose,
  enabled,
  frame,
  go,
  isPlaying,
  play,
  playFound,
  report,
  run,
  stopCheck,
  violated,
} from "./store.ts";

/** A longer list of Byzantine messages is folded. */
const FEW = 4;

/** The protocols, as options of a `select`. */
export function ProtocolOptions() {
  const own = protocolNamed(OWN);
  return (
    <>
      {own !== undefined && <option value={OWN}>{own.title}</option>}
      {protocolGroups.map(({ title, protocols }) => (
        <optgroup key={title} label={title}>
          {Object.entries(protocols).map(([name, entry]) => (
            <option key={name} value={name}>
              {entry.title}
            </option>
          ))}
        </optgroup>
      ))}
    </>
  );
}

function ProtocolHeader() {
  const { name } = run.value;
  return (
    <header>
      <label>
        <span>Protocol</span>
        <select
          value={name}
          onChange={({ currentTarget }) => {
            location.hash = currentTarget.value;
          }}
        >
          <option value="3">Raft</option>
          <ProtocolOptions />
        </select>
      </label>
      <HeaderTools address={name === OWN ? null : addressNow} />
    </header>
  );
}

export function ProtocolApp() {
  const { name, entry, frames, lasso } = run.value;
  const names = Object.keys(entry.protocol.processes);
  const first = frames.slice(0, at.value + 1).findIndex(({ visit }) => visit.violated !== null);
  const { error } = enabled.value;
  return (
    <div
      class={`page protocol ${first === -1 && lasso === null ? "" : "is-broken"}`}
      style={`--n:${names.length}`}
    >
      <ProtocolHeader />
      <main>
        <States />
        <Steps />
      </main>
      <div class="sidebar">
        <aside class="narration" aria-live="polite">
          {error !== undefined && (
            <ViolationBox>
              <h2>The protocol throws in this state</h2>
              <p>{error}</p>
            </ViolationBox>
          )}
          {first !== -1 && <Violation key={first} position={first} />}
          {lasso !== null && (
            <ViolationBox>
              <h2>Violated: {lasso.property} (liveness)</h2>
              <p>{lassoText(lasso.again, frames.length - 1)}</p>
            </ViolationBox>
          )}
          <CurrentStep />
          <section class="story is-opening">
            <p>{entry.about}</p>
            <p>{howItWorks(name)}</p>
          </section>
          {!entry.isRecording && <Check />}
        </aside>
        <aside class="checks">
          <Properties />
        </aside>
      </div>
      <div class="controls">
        <PlaybackControls
          at={at.value}
          last={frames.length - 1}
          go={go}
          isPlaying={isPlaying.value}
          play={play}
        />
      </div>
    </div>
  );
}

/** The first violation of the run, which is in the frame at `position`. */
function Violation({ position }: { position: number }) {
  const { entry, frames } = run.value;
  const { violated: name, state } = (frames[position] as Frame).visit;
  const thrown = thrownAt(run.value, position);
  const why =
    thrown === undefined
      ? explanationOf(entry.protocol.always[name ?? ""], contentOf(state.history))
      : locatedMessage(thrown);
  const cause = position === 0 ? "The run begins in" : `Step ${position} led to`;
  return (
    <ViolationBox>
      <h2>Violated: {name}</h2>
      <p>{why ?? `${cause} a state in which this does not hold.`}</p>
      {position !== at.value && (
        <button type="button" onClick={() => go(position)}>
          Go to step {position}, the violation
        </button>
      )}
    </ViolationBox>
  );
}

/** The list of steps cuts long lines, so this has the whole of the current one. */
function CurrentStep() {
  const step = steps.value[at.value - 1];
  if (step === undefined) return null;
  return (
    <section class="step current-step">
      <h2>
        Step {at.value}. {step.action}
      </h2>
      <p>{step.changes}</p>
    </section>
  );
}

/** The processes and the history. If they need scrolling, the process that has acted is in view. */
function States() {
  const { entry, frames } = run.value;
  const { history } = frame.value.visit.state;
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const touched = box.current?.querySelector<HTMLElement>(".is-touched");
    if (box.current && touched) box.current.scrollTop = touched.offsetTop;
  }, [frame.value]);
  return (
    <div class="states" ref={box}>
      <div class="processes">
        {Object.keys(entry.protocol.processes).map((process) => (
          <Process key={process} name={process} />
        ))}
      </div>
      {history !== null && (
        <section class="history">
          <h2>History variable</h2>
          <Fields value={history} before={frames[at.value - 1]?.visit.state.history} />
        </section>
      )}
    </div>
  );
}

/** How a run of so many `steps` misses its goal. */
function lassoText(again: number, steps: number): string {
  if (again === steps) {
    const where = steps === 0 ? "in the initial state" : `after step ${steps}`;
    return `The run ends ${where}, short of this goal: nothing more has to happen.`;
  }
  const cycle =
    again + 1 === steps ? `Step ${steps} repeats` : `Steps ${again + 1} to ${steps} repeat`;
  return `${cycle} for ever, and never ${again + 1 === steps ? "reaches" : "reach"} this goal.`;
}

function isOf(name: string, action: ProtocolAction<unknown, unknown>): boolean {
  return "to" in action ? action.to === name : action.name === name;
}

function Process({ name }: { name: string }) {
  const { entry, frames } = run.value;
  const process = frame.value.visit.state.processes[name];
  const isByzantine = entry.bounds.byzantine?.includes(name) === true;
  const { action } = frame.value;
  const own = enabled.value.options.filter((option) => isOf(name, option.action));
  const byzantine = own.filter(({ action, isIdle }) => action.kind === "lie" && !isIdle);
  const idle = own.filter(({ isIdle }) => isIdle);
  const rest = own.filter(({ action, isIdle }) => action.kind !== "lie" && !isIdle);
  return (
    <article class={action !== null && isOf(name, action) ? "is-touched" : ""} aria-label={name}>
      <h2>{name}</h2>
      {isByzantine ? (
        <p>Byzantine: it may send any message that it can sign.</p>
      ) : (
        <Fields value={process} before={frames[at.value - 1]?.visit.state.processes[name]} />
      )}
      <Choices options={rest} />
      <Folded
        options={byzantine}
        words={["Byzantine message", "Byzantine messages"]}
        isOpen={byzantine.length <= FEW}
      />
      <Folded
        options={idle}
        words={["event that changes nothing", "events that change nothing"]}
        isOpen={false}
      />
    </article>
  );
}

function Folded({
  options,
  words,
  isOpen,
}: {
  options: readonly Option[];
  words: readonly [one: string, many: string];
  isOpen: boolean;
}) {
  if (options.length === 0) return null;
  return (
    <details open={isOpen}>
      <summary>
        {options.length} {words[options.length === 1 ? 0 : 1]}
      </summary>
      <Choices options={options} />
    </details>
  );
}

function Choices({ options }: { options: readonly Option[] }) {
  return (
    <ul class="choices">
      {options.map((option) => (
        <li key={option.choice}>
          <button type="button" class={option.action.kind} onClick={() => choose(option)}>
            {wordsFor(option.action)}
          </button>
        </li>
      ))}
    </ul>
  );
}

/** An action, without the name of its process. */
function wordsFor(action: ProtocolAction<unknown, unknown>): string {
  switch (action.kind) {
    case "input":
      return textOf(action.input);
    case "crash":
      return "crash and restart";
    case "deliver":
      return `${action.from}: ${textOf(action.message)}`;
    case "duplicate":
      return `${action.from}: ${textOf(action.message)}, and keep it`;
    case "lose":
      return `lose ${textOf(action.message)} of ${action.from}`;
    case "lie":
      return `${action.from} (Byzantine): ${textOf(action.message)}`;
  }
}

/** The fields of a value, and which of them the last step changed. */
function Fields({ value, before }: { value: unknown; before: unknown }) {
  const old = fieldsOf(before) ?? { "": contentOf(before) };
  const fields = Object.entries(fieldsOf(value) ?? { "": contentOf(value) });
  return (
    <table>
      <tbody>
        {fields.map(([field, it]) => (
          <tr
            key={field}
            class={before === undefined || encode(old[field]) === encode(it) ? "" : "is-changed"}
          >
            {field !== "" && <th scope="row">{field}</th>}
            <td>{textOf(it)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Check() {
  const isRunning = report.value?.kind === "progress";
  return (
    <section class="search">
      <button type="button" class="next" onClick={isRunning ? stopCheck : checkAll}>
        {isRunning ? "Stop" : "Check every interleaving"}
      </button>
      <p role="status">{statusText()}</p>
      {report.value?.kind === "found" && (
        <button type="button" onClick={playFound}>
          Show that run
        </button>
      )}
    </section>
  );
}

const grouped = (count: number): string => count.toLocaleString("en");

function statusText(): string {
  const status = report.value;
  switch (status?.kind) {
    case undefined:
      return "";
    case "progress":
      return `${grouped(status.distinct)} states in ${Math.round(status.seconds)} s: nothing yet`;
    case "found":
      if (status.again !== undefined) return `Found a fair run that violates "${status.property}".`;
      return `The shortest run: ${status.actions.length} steps violate "${status.property}".`;
    case "failed":
      return `The check failed: ${status.why}.`;
    case "none":
      return status.isAll
        ? `${verdictOf(status)} Bounds: ${boundsText(run.value.entry.bounds)}.`
        : `No violation in ${grouped(status.distinct)} states. There are more.`;
  }
}

/** The verdict of a search that has ended without a violation, as strong as the command's. */
function verdictOf({ distinct, caveats, untried }: ProtocolReport & { kind: "none" }): string {
  const states = `${grouped(distinct)} states`;
  if (caveats.length > 0) return `Incomplete: ${caveats.join("; and ")}.`;
  if (untried !== null) return `Tested: no violation in ${states}. ${untried.join(". ")}.`;
  return `Every property holds in all ${states}.`;
}

/** The `always`, `eventually` and `sometimes` properties. */
function Properties() {
  const { protocol, lasso } = run.value;
  const seen = run.value.frames.slice(0, at.value + 1).flatMap(({ visit }) => visit.reached);
  return (
    <section>
      <h2>Properties</h2>
      <ul class="properties">
        {Object.keys(protocol.always).map((name) => (
          <li key={name} class={violated.value.includes(name) ? "is-broken" : ""}>
            {name}
          </li>
        ))}
        {goalsOf(run.value).map((name) => (
          <li key={`eventually ${name}`} class={lasso?.property === name ? "is-broken" : "is-open"}>
            Eventually: {name}
          </li>
        ))}
      </ul>
      {protocol.sometimes !== undefined && (
        <ul>
          {Object.keys(protocol.sometimes).map((name) => (
            <li key={name}>
              {seen.includes(name) ? "It happened: " : "It can happen: "}
              {name}
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
