/** A protocol as tables: each process with its state, and all that can happen to it now. */

import { describeAction, textOf } from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolAction } from "../../model-checker/protocol/protocol.ts";
import { encode } from "../../model-checker/search/canonical.ts";
import { Home } from "../view/home.tsx";
import { isForPage, timeKeys } from "../view/keys.ts";
import { Look } from "../view/look.tsx";
import { Share } from "../view/share.tsx";
import { Steps } from "../view/steps.tsx";
import { howItWorks, protocolGroups, protocolNamed } from "./catalog.ts";
import { addressOf, type Option } from "./game.ts";
import { OWN } from "./own.ts";
import {
  at,
  checkAll,
  choose,
  game,
  go,
  isPlaying,
  moment,
  options,
  play,
  remark,
  report,
  stopCheck,
} from "./store.ts";

/** More lies than this are folded. */
const FEW = 4;

const KEYS = timeKeys(go, () => ({ at: at.value, last: game.value.moments.length - 1 }), play);

export function listen(): void {
  addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || !isForPage(event)) return;
    const deed = KEYS[event.key];
    if (deed === undefined) return;
    event.preventDefault();
    deed();
  });
}

/** The protocol's name in the list that every page has. */
export function GuestOptions() {
  const own = protocolNamed(OWN);
  return (
    <>
      {own !== undefined && <option value={OWN}>{own.title}</option>}
      {protocolGroups.map(({ title, guests }) => (
        <optgroup key={title} label={title}>
          {Object.entries(guests).map(([name, guest]) => (
            <option key={name} value={name}>
              {guest.title}
            </option>
          ))}
        </optgroup>
      ))}
    </>
  );
}

function ProtocolHeader() {
  const { name } = game.value;
  return (
    <header>
      <h1>quorate</h1>
      <Home words="Documentation" />
      <label>
        <span>Protocol</span>
        <select
          value={name}
          onChange={({ currentTarget }) => {
            location.hash = currentTarget.value;
          }}
        >
          <option value="3">Raft</option>
          <GuestOptions />
        </select>
      </label>
      {name !== OWN && <Share end={() => addressOf(game.value, at.value)} />}
      <Look />
      {remark.value !== null && (
        <p class="remark" role="alert">
          {remark.value}
        </p>
      )}
    </header>
  );
}

export function ProtocolApp() {
  const { name, guest, moments } = game.value;
  const names = Object.keys(guest.protocol.processes);
  const { violated, state } = moment.value.visit;
  return (
    <div
      class={`page protocol ${violated === null ? "" : "is-broken"}`}
      style={`--n:${names.length}`}
    >
      <ProtocolHeader />
      <main>
        <div class="processes">
          {names.map((process) => (
            <Process key={process} name={process} />
          ))}
        </div>
        {state.history !== null && (
          <section class="history">
            <h2>What all have seen</h2>
            <Fields value={state.history} before={moments[at.value - 1]?.visit.state.history} />
          </section>
        )}
        <Story />
      </main>
      <div class="words">
        <aside class="telling" aria-live="polite">
          {violated !== null && (
            <section class="breach" role="alert">
              <h2>Broken: {violated}</h2>
              <p>The last step led to a state in which this does not hold.</p>
            </section>
          )}
          <section class="story is-opening">
            <p>{guest.about}</p>
            <p>{howItWorks(name)}</p>
          </section>
          <Check />
        </aside>
        <aside class="facts">
          <Rules />
        </aside>
      </div>
      <div class="hands">
        <Steps
          at={at.value}
          last={moments.length - 1}
          go={go}
          isPlaying={isPlaying.value}
          play={play}
        />
      </div>
    </div>
  );
}

function isOf(name: string, action: ProtocolAction<unknown, unknown>): boolean {
  return "to" in action ? action.to === name : action.name === name;
}

/** One process: what it knows, and what can happen to it. */
function Process({ name }: { name: string }) {
  const { guest, moments } = game.value;
  const process = moment.value.visit.state.processes[name];
  const isLiar = guest.bounds.liars?.includes(name) === true;
  const { action } = moment.value;
  const own = options.value.filter((option) => isOf(name, option.action));
  const lies = own.filter(({ action, isIdle }) => action.kind === "lie" && !isIdle);
  const idle = own.filter(({ isIdle }) => isIdle);
  const rest = own.filter(({ action, isIdle }) => action.kind !== "lie" && !isIdle);
  return (
    <article class={action !== null && isOf(name, action) ? "is-touched" : ""} aria-label={name}>
      <h2>{name}</h2>
      {isLiar ? (
        <p>It lies: it may tell everybody anything that it can sign.</p>
      ) : (
        <Fields value={process} before={moments[at.value - 1]?.visit.state.processes[name]} />
      )}
      <Choices options={rest} />
      <Folded
        options={lies}
        words={["lie it may be told", "lies it may be told"]}
        isOpen={lies.length <= FEW}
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

/** An action where its process is clear. */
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
      return `${action.from} lies: ${textOf(action.message)}`;
  }
}

/** The fields of a value, and which of them the last step changed. */
function Fields({ value, before }: { value: unknown; before: unknown }) {
  const isRecord = typeof value === "object" && value !== null && !Array.isArray(value);
  const old: Readonly<Record<string, unknown>> = isRecord
    ? { ...(before as object) }
    : { "": before };
  const fields = Object.entries(isRecord ? value : { "": value });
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
        {isRunning ? "Stop" : "Check every order of events"}
      </button>
      <p role="status">{said()}</p>
    </section>
  );
}

function said(): string {
  const said = report.value;
  const grouped = (count: number): string => count.toLocaleString("en");
  switch (said?.kind) {
    case undefined:
      return "";
    case "progress":
      return `${grouped(said.distinct)} states in ${Math.round(said.seconds)} s: nothing yet`;
    case "found":
      return `Found: ${said.actions.length} steps break "${said.property}". No run is shorter.`;
    case "failed":
      return `The check failed: ${said.why}.`;
    case "none": {
      if (!said.isAll) return `Nothing breaks in ${grouped(said.distinct)} states. There are more.`;
      const but = said.but.map((lack) => ` But ${lack}.`).join("");
      return `Every rule holds in all ${grouped(said.distinct)} states. ${limits()}${but}`;
    }
  }
}

/** What the check leaves out: nothing is shown beyond it. */
function limits(): string {
  const { bounds } = game.value.guest;
  const { crashes = 0, duplications = 0, messages, inputs = {}, liars = [] } = bounds;
  const room = messages === undefined ? {} : { "messages in flight": messages };
  const merged = bounds.mergeEqual === true ? " Equal messages in flight count as one." : "";
  const most = Object.entries({ crashes, "repeated messages": duplications, ...room, ...inputs })
    .map(([name, count]) => `${name} ${count}`)
    .join(", ");
  return `At most: ${most}.${merged}${liars.length > 0 ? ` Only ${liars.join(", ")} lies.` : ""}`;
}

/** What must always be true, and what must happen somewhere. */
function Rules() {
  const { protocol } = game.value.guest;
  const seen = game.value.moments.slice(0, at.value + 1).flatMap(({ visit }) => visit.reached);
  return (
    <section>
      <h2>Rules</h2>
      <ul class="properties">
        {Object.keys(protocol.always).map((name) => (
          <li key={name} class={moment.value.visit.violated === name ? "is-broken" : ""}>
            {name}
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

/** All steps, those to come too. */
function Story() {
  const { moments } = game.value;
  if (moments.length === 1) return null;
  return (
    <ol class="steps" aria-label="Steps">
      {moments.slice(1).map(({ action }, i) => (
        <li key={i} class={i + 1 > at.value ? "is-future" : ""}>
          <button
            type="button"
            aria-current={i + 1 === at.value ? "step" : undefined}
            onClick={() => go(i + 1)}
          >
            {i + 1}. {action === null ? "" : describeAction(action)}
          </button>
        </li>
      ))}
    </ol>
  );
}
