import { Header } from "./header.tsx";
import { play } from "./model/autopilot.ts";
import {
  act,
  choose,
  chosen,
  firstViolationAt,
  frame,
  runHistory,
  violation,
  violations,
  world,
} from "./model/store.ts";
import { toggleIsolation, userActionsFor } from "./model/user-actions.ts";
import { onDrop } from "./view/files.tsx";
import { Inboxes } from "./view/inboxes.tsx";
import { listenToKeys } from "./view/keys.ts";
import { Logs } from "./view/logs.tsx";
import { closeMenu, toggleMenu } from "./view/menu.tsx";
import { SequenceChart } from "./view/sequence-chart.tsx";
import { ActionBar, Servers } from "./view/servers.tsx";
import { Checks, Narration } from "./view/sidebar.tsx";
import { TimeLine } from "./view/time-line.tsx";

const KEYS: Readonly<Record<string, () => void>> = {
  Escape: closeMenu,
  m: () => toggleMenu(chosen.value),
  x: () => act(toggleIsolation(world.value, chosen.value)),
  d: deliverNext,
};

/** The oldest message for the chosen server, or else for any. */
function deliverNext(): void {
  const { flights } = frame.value;
  const next = flights.find(({ message }) => message.to === chosen.value) ?? flights[0];
  if (next !== undefined) act({ kind: "deliver", message: next.message });
}

function handlerFor(key: string): (() => void) | undefined {
  const server = world.value.configs.find(({ id }) => id === `n${key}`);
  if (server !== undefined) {
    return () => choose(server.id);
  }
  const bound = userActionsFor(world.value, chosen.value).find((it) => it.key === key);
  return bound === undefined ? KEYS[key] : () => act(bound.action);
}

function closeDropdowns(except: Element | null): void {
  for (const dropdown of document.querySelectorAll(".dropdown[open]")) {
    if (!dropdown.contains(except)) dropdown.removeAttribute("open");
  }
}

function closeOnOutsideClick({ target }: Event): void {
  if (!(target instanceof Element)) return;
  if (target.closest(".menu, .more") === null) closeMenu();
  closeDropdowns(target);
}

/** Called before the first render: listeners in an effect would miss early keys and files. */
export function listen(): void {
  listenToKeys(runHistory, play, handlerFor);
  addEventListener("keydown", ({ key }) => key === "Escape" && closeDropdowns(null));
  addEventListener("pointerdown", closeOnOutsideClick);
  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", onDrop);
}

export function App() {
  const isBroken = firstViolationAt.value !== null;
  const isReached = violations.value.size === 1 && violation.value?.own === "goal";
  return (
    <div
      class={`page ${isBroken ? "is-broken" : ""} ${isReached ? "is-reached" : ""}`}
      style={`--n:${world.value.processes.length}`}
    >
      <Header />
      <main>
        <SequenceChart />
        <Inboxes />
        <Servers />
        <Logs />
      </main>
      <div class="sidebar">
        <Narration />
        <Checks />
      </div>
      <div class="controls">
        <ActionBar />
        <TimeLine />
      </div>
    </div>
  );
}
