/** The menu of a server's actions. A disabled one shows the reason. */
import { signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ServerId } from "../../kernel/index.ts";
import { configurationOf } from "../../kernel/index.ts";
import { act, choose, world } from "../model/store.ts";
import {
  disabledReason,
  isolatedServers,
  peerActions,
  toggleIsolation,
  type UserAction,
  userActionsFor,
} from "../model/user-actions.ts";

export const openMenu = signal<ServerId | null>(null);

export function toggleMenu(id: ServerId): void {
  choose(id);
  target.value = null;
  openMenu.value = openMenu.value === id ? null : id;
}

export function closeMenu(): void {
  openMenu.value = null;
}

export function Menu() {
  const box = useRef<HTMLDivElement>(null);
  const id = openMenu.value;
  useLayoutEffect(() => {
    const opener = document.activeElement;
    box.current?.querySelector("button")?.focus({ preventScroll: true });
    return () => opener instanceof HTMLElement && opener.isConnected && opener.focus();
  }, [id]);
  const column = world.value.configs.findIndex((config) => config.id === id);
  if (id === null || column === -1) return null;
  const others = peerActions(world.value, id);
  const isOff = isolatedServers(world.value).includes(id);
  const cut: UserAction = {
    kind: "partition",
    label: isOff ? "reconnect" : "cut off from the others",
    key: "x",
    action: toggleIsolation(world.value, id),
  };
  return (
    <div
      class="menu"
      ref={box}
      role="dialog"
      aria-label={`What ${id} can do`}
      style={`--column:${column}`}
    >
      <ul>
        {[...userActionsFor(world.value, id), cut, ...others].map((item) => (
          <Item key={item.label} item={item} />
        ))}
      </ul>
      <Members id={id} />
    </div>
  );
}

function Item({ item: { label, key, action } }: { item: UserAction }) {
  const reason = disabledReason(world.value, action);
  return (
    <li>
      <button
        type="button"
        aria-disabled={reason !== null}
        onClick={() => {
          if (reason !== null) return;
          closeMenu();
          act(action);
        }}
      >
        {label}
        {reason === null ? key !== null && <kbd>{key}</kbd> : <small>{reason}</small>}
      </button>
    </li>
  );
}

/** The voters that the user has ticked; null for the current ones. */
const target = signal<readonly ServerId[] | null>(null);

/** A membership change. */
function Members({ id }: { id: ServerId }) {
  const process = world.value.processes.find((it) => it.id === id);
  if (process?.kind !== "up" || process.state.role.kind !== "leader") return null;
  const { voters } = configurationOf(process.state);
  const wanted = target.value ?? voters;
  const names = world.value.configs.map((config) => config.id);
  const action = { kind: "configure", server: id, target: wanted.join(",") } as const;
  const isSame = wanted.length === voters.length && wanted.every((it) => voters.includes(it));
  return (
    <fieldset>
      <legend>Change the members</legend>
      {names.map((name) => (
        <label key={name}>
          <input
            type="checkbox"
            checked={wanted.includes(name)}
            onChange={() => {
              target.value = names.filter((it) => (it === name) !== wanted.includes(it));
            }}
          />
          {name}
        </label>
      ))}
      <button
        type="button"
        disabled={isSame || wanted.length === 0}
        onClick={() => {
          closeMenu();
          act(action);
        }}
      >
        change
      </button>
    </fieldset>
  );
}
