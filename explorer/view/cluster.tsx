/** The settings of the user's cluster. */
import { clusterName, clusterNamed, isOn, type Switch, switched } from "../model/cluster.ts";
import { run, runWith } from "../model/store.ts";

const SIZES = [3, 4, 5, 6, 7];
const OPTIONS: readonly (readonly [Switch, string, string])[] = [
  ["p", "PreVote", "A server asks whether it could win before it raises its term"],
  ["c", "CheckQuorum", "A leader without a majority steps down; leader stickiness"],
  ["l", "Leases", "With CheckQuorum, a leader answers reads by its clock alone"],
  ["t", "Clocks differ", "Unbounded clock drift: a lease may outlast a follower's promise"],
  ["d", "Slow disks", "A write completes when you say so; a crash loses what was not written"],
];

export function Cluster() {
  const bounds = clusterNamed(run.value.start);
  if (bounds === null) return null;
  const all = bounds.servers + bounds.joining;
  return (
    <fieldset class="cluster">
      <legend>Your cluster</legend>
      <label>
        <select
          aria-label="Size"
          value={all}
          onChange={({ currentTarget }) => {
            const servers = Number(currentTarget.value) - bounds.joining;
            runWith({ start: clusterName({ ...bounds, servers }) });
          }}
        >
          {SIZES.map((size) => (
            <option key={size} value={size}>
              {size} servers
            </option>
          ))}
        </select>
      </label>
      {OPTIONS.map(([option, label, about]) => (
        <label key={option} title={about}>
          <input
            type="checkbox"
            checked={isOn(bounds, option)}
            onChange={() => runWith({ start: clusterName(switched(bounds, option)) })}
          />
          {label}
        </label>
      ))}
      <label title="It is not a member yet: a leader can add it">
        <input
          type="checkbox"
          checked={bounds.joining > 0}
          onChange={() => {
            const joining = bounds.joining > 0 ? 0 : 1;
            runWith({ start: clusterName({ ...bounds, joining, servers: all - joining }) });
          }}
        />
        One is a spare
      </label>
    </fieldset>
  );
}
