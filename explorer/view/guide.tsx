/** What the picture is about, and what it means. */
import { run, story, world } from "../model/store.ts";
import { Home } from "./home.tsx";

/** Stands above the beginning of time, and leaves the screen as the past grows. */
export function Title() {
  const told = story.value;
  const isEmpty = run.value.moments.length === 1;
  if (told === null && !isEmpty) return null;
  return (
    <div class="title">
      <h2>{told?.title ?? "These servers must agree."}</h2>
      {told === null && (
        <p>
          They run the real code of a Raft server. You are the network, the clocks and the bad luck.
          Let a server time out, then deliver its messages.
        </p>
      )}
    </div>
  );
}

const SIGNS = [
  ["leader", "leads"],
  ["candidate", "asks for votes"],
  ["follower", "follows"],
] as const;

export function Key() {
  return (
    <section class="key" style="--t:var(--t1)">
      <h2>How to read the picture</h2>
      <ul>
        <li>
          <svg width="30" height="14" aria-hidden="true">
            {[1, 2, 3].map((term) => (
              <rect
                key={term}
                x={10 * term - 10}
                width="8"
                height="14"
                rx="2"
                fill={`var(--t${term})`}
              />
            ))}
          </svg>
          terms: each election begins a new one
        </li>
        {SIGNS.map(([role, words]) => (
          <li key={role}>
            <svg width="30" height="14" aria-hidden="true">
              <line class={`life ${role}`} x1="0" x2="30" y1="7" y2="7" />
            </svg>
            {words}
          </li>
        ))}
        <li>
          <i class="entry is-committed" />
          committed
        </li>
        <li>
          <i class="entry" />
          not committed yet
        </li>
      </ul>
      <p>A new leader first stores a no-op: an entry that does nothing.</p>
      <p class="keys">
        <kbd>space</kbd> plays. <kbd>←</kbd> and <kbd>→</kbd> go through time.
        <br />
        <kbd>d</kbd> delivers the next message. <kbd>1</kbd> to{" "}
        <kbd>{world.value.configs.length}</kbd> choose a server.
        <br />
        <kbd>m</kbd> shows all that it can do.
      </p>
      <p>
        quorate is Raft that you can check. <Home words="Read about it" />
      </p>
    </section>
  );
}
