/** The chart's title and legend. */
import { run, story, world } from "../model/store.ts";

/** Above the first step. It scrolls away as the chart grows. */
export function Title() {
  const current = story.value;
  const isEmpty = run.value.frames.length === 1;
  if (current === null && !isEmpty) return null;
  return (
    <div class="title">
      <h2>{current?.title ?? "These servers must agree."}</h2>
      {current === null && (
        <p>
          They run the real Raft kernel. You control the network, the timers and the faults. Let a
          server time out, then deliver its messages.
        </p>
      )}
    </div>
  );
}

const ROLES = [
  ["leader", "leads"],
  ["candidate", "asks for votes"],
  ["follower", "follows"],
] as const;

export function Legend() {
  return (
    <section class="legend" style="--t:var(--t1)">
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
        {ROLES.map(([role, words]) => (
          <li key={role}>
            <svg width="30" height="14" aria-hidden="true">
              <line class={`lifeline ${role}`} x1="0" x2="30" y1="7" y2="7" />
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
    </section>
  );
}
