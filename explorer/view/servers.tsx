import { configurationOf, isMember } from "../../kernel/index.ts";
import type { Process } from "../../model-checker/raft/model/process.ts";
import { timers } from "../model/autopilot.ts";
import { act, choose, chosen, frame, isPlaying, refusal, world } from "../model/store.ts";
import {
  isolatedServers,
  primaryActions,
  toggleIsolation,
  type UserAction,
} from "../model/user-actions.ts";
import { styleOf } from "./colour.ts";
import { Icon } from "./icon.tsx";
import { Menu, openMenu, toggleMenu } from "./menu.tsx";

/** On a phone: the chosen server's actions, as large buttons. */
export function ActionBar() {
  const process = world.value.processes.find(({ id }) => id === chosen.value);
  if (process === undefined) return null;
  const { id } = process;
  const isOff = isolatedServers(world.value).includes(id);
  return (
    <section class="action-bar" aria-label={id}>
      <b>{id}</b>
      <ActionButtons actions={primaryActions(world.value, id)} id={id} />
      {process.kind === "up" && (
        <button type="button" onClick={() => act({ kind: "crash", server: id })}>
          crash
        </button>
      )}
      <button
        type="button"
        aria-pressed={isOff}
        onClick={() => act(toggleIsolation(world.value, id))}
      >
        {isOff ? "join" : "cut off"}
      </button>
    </section>
  );
}

export function Servers() {
  return (
    <section class="servers columns" aria-label="Servers">
      {world.value.processes.map((process) => (
        <Server key={process.id} process={process} />
      ))}
      <Menu />
      {refusal.value !== null && (
        <p class="refusal" role="status">
          Not now: {refusal.value}
        </p>
      )}
    </section>
  );
}

function Server({ process }: { process: Process }) {
  const { id } = process;
  const { role, style } = styleOf(process);
  const isOff = isolatedServers(world.value).includes(id);
  const classes = [
    "server",
    role,
    isOff ? "is-off" : "",
    frame.value.outcome.server === id ? "is-touched" : "",
    chosen.value === id ? "is-chosen" : "",
  ];
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: digits choose a server as well
    <article
      class={classes.join(" ")}
      style={style}
      aria-label={`${id}: ${roleText(process)}, ${voteText(process)}`}
      onClick={() => choose(id)}
    >
      <div class="face" aria-hidden="true">
        <Clock id={id} />
        {id}
      </div>
      <button
        type="button"
        class="corner cut"
        aria-pressed={isOff}
        aria-label={isOff ? `Reconnect ${id}` : `Cut ${id} off`}
        title={isOff ? `Reconnect ${id}` : `Cut ${id} off from the others`}
        onClick={() => act(toggleIsolation(world.value, id))}
      >
        <Icon name={isOff ? "cut" : "link"} />
      </button>
      {process.kind === "up" && (
        <button
          type="button"
          class="corner crash"
          aria-label={`Crash ${id}`}
          title={`Crash ${id}`}
          onClick={() => act({ kind: "crash", server: id })}
        >
          <Icon name="power" />
        </button>
      )}
      <p class="role">{roleText(process)}</p>
      <p class="vote">{voteText(process)}</p>
      <div class="actions">
        <ActionButtons actions={primaryActions(world.value, id)} id={id} />
      </div>
    </article>
  );
}

/** The primary actions, and a button that opens the menu. */
function ActionButtons({ actions, id }: { actions: readonly UserAction[]; id: string }) {
  return (
    <>
      {actions.map(({ kind, label, action }) => (
        <button type="button" key={kind} aria-label={`${id}: ${label}`} onClick={() => act(action)}>
          {label}
        </button>
      ))}
      <button
        type="button"
        class="more"
        aria-label={`${id}: more`}
        aria-expanded={openMenu.value === id}
        title={`All that ${id} can do`}
        onClick={() => toggleMenu(id)}
      >
        …
      </button>
    </>
  );
}

/** The election timer running down, while time passes by itself. */
function Clock({ id }: { id: string }) {
  const timer = timers.value[id];
  if (!isPlaying.value || timer === undefined) return null;
  return (
    <svg key={timer.due} viewBox="0 0 60 60" class="clock" aria-hidden="true">
      <circle
        cx="30"
        cy="30"
        r="28"
        pathLength="1"
        style={`animation-duration:${timer.length}ms`}
      />
    </svg>
  );
}

function roleText(process: Process): string {
  const { role, term } = styleOf(process);
  const words: Readonly<Record<string, string>> = {
    leader: `leads term ${term}`,
    candidate: `runs for term ${term}`,
    "pre-candidate": `may run for term ${term + 1}`,
    follower: `term ${term}`,
  };
  return words[role] ?? "down";
}

function voteText(process: Process): string {
  const members = process.kind === "up" ? configurationOf(process.state) : null;
  if (members !== null && !isMember(members, process.id)) return "no member";
  if (members?.learners.includes(process.id)) return "learner, no vote";
  const role = process.kind === "up" ? process.state.role : null;
  if (members !== null && role !== null && "votesGranted" in role) {
    // A joint configuration needs two majorities.
    const counts = [members.voters, members.outgoingVoters]
      .filter((voters) => voters.length > 0)
      .map((voters) => {
        const granted = voters.filter((id) => role.votesGranted.includes(id));
        return `${granted.length} of ${voters.length}`;
      });
    return `${counts.join(" and ")} votes`;
  }
  const { votedFor } = process.kind === "up" ? process.state : process.durable;
  return votedFor === null
    ? "no vote yet"
    : votedFor === process.id
      ? "voted itself"
      : `voted ${votedFor}`;
}
