/** A cluster of a library's servers, as a protocol for the engine. */
import type { Property, Protocol, ProtocolBounds } from "../../protocol/protocol.ts";
import { encode } from "../../search/canonical.ts";
import type { Envelope, Event, Input } from "./actions.ts";
import {
  type AdapterBounds,
  budgetsOf,
  isEnabled,
  isWithin,
  namesOf,
  requestsOf,
  type Setup,
  timersAndFaults,
} from "./bounds.ts";
import { emptyHistory, type Fact, factsOf, type History, record } from "./history.ts";
import type { LocalState, LocalStates } from "./local-states.ts";
import {
  DURABILITY,
  hasAllCommitted,
  LOG_MATCHING,
  logMatching,
  OF_HISTORY,
  OF_SERVER,
} from "./properties.ts";
import { envelopesOf, INTACT, type Links, serverStep, wireEventOf } from "./server-step.ts";
import { WARNINGS, WITNESSES } from "./situations.ts";
import { BLANK } from "./views.ts";
import type { View } from "./wire.ts";

/** The field that holds the id of a local state. No message has a field of this name. */
const STATE = "\0state";

interface Process {
  readonly [STATE]: number;
  readonly links: Links;
}

/** A request is made only in its turn: other orders differ only in the names of the commands. */
type Turn = { readonly kind: "turn"; readonly of: string; readonly number: number };
type Seen = History & { readonly turns: Readonly<Record<string, number>> };
type ClusterProperty = Property<Process, Envelope, Input, Fact | Turn, Seen, View>;
export type ClusterProtocol = Protocol<Process, Envelope, Input, Fact | Turn, Seen, View>;

interface Detail {
  readonly situations: readonly string[];
  readonly isViolation: boolean;
}

export function protocolBoundsOf(bounds: AdapterBounds): ProtocolBounds {
  const { network, loss, messages, duplications } = bounds;
  const limited = Object.entries(budgetsOf(bounds)).filter(([, it]) => it > 0 && it < Infinity);
  return {
    network: network === "fifo" ? "fifo" : "unordered-non-duplicating",
    ...{ loss, messages, duplications, inputs: Object.fromEntries(limited) },
  };
}

export function clusterProtocol(
  table: LocalStates,
  setup: Setup,
  bounds: AdapterBounds,
): ClusterProtocol {
  const stateOf = (process: Process): LocalState => table.states[process[STATE]] as LocalState;
  const [requests, budgets] = [requestsOf(bounds), budgetsOf(bounds)];
  const step: ClusterProtocol["step"] = (name, process, event) => {
    const [state, { links }] = [stateOf(process), process];
    const wireEvent = wireEventOf(setup, links, event);
    const { reply = null, to } = wireEvent === null ? {} : table.transition(state, wireEvent);
    const taken = serverStep(setup, name, { view: state.view, links }, event, reply);
    if (!isWithin(bounds, taken.view)) return null;
    const detail: Detail = { situations: taken.situations, isViolation: taken.violation !== null };
    const next = { [STATE]: (to ?? state).id, links: taken.links };
    return { next, sent: taken.sent, seen: [...turnOf(requests, event), ...taken.facts], detail };
  };
  return {
    ...initialCluster(table, setup),
    inputs: (name, process) =>
      [...timersAndFaults(setup, name), ...[...requests.values()].flat()].filter(
        (input) => budgets[input.kind] !== 0 && isEnabled(input, stateOf(process).view),
      ),
    step,
    view(_, process) {
      // No property over states reads a name.
      const { voters: _voters, ...view } = stateOf(process).view;
      return { ...view, vote: null };
    },
    always: invariantsOf(setup),
    sometimes: Object.fromEntries(
      Object.keys({ ...WARNINGS, ...WITNESSES }).map((name) => [
        name,
        overSteps(({ situations }) => situations.includes(name)),
      ]),
    ),
    symmetry: [namesOf(setup)],
    rename: (value, names) => renamedWith(table, names, value) as typeof value,
  };
}

function turnOf(requests: ReadonlyMap<string, readonly Input[]>, event: Event): readonly Turn[] {
  if (event.kind !== "input") return [];
  const { input } = event;
  const number = requests.get(input.kind)?.findIndex((it) => encode(it) === encode(input));
  return number === undefined ? [] : [{ kind: "turn", of: input.kind, number }];
}

function initialCluster(
  table: LocalStates,
  setup: Setup,
): Pick<ClusterProtocol, "processes" | "packets" | "history"> {
  const started = namesOf(setup).map((name) => ({ name, ...table.initial(name) }));
  const initial = { ...emptyHistory(), turns: {} };
  for (const { name, state } of started) {
    for (const fact of factsOf(BLANK, state.view)) record(initial, fact, name);
  }
  return {
    processes: Object.fromEntries(
      started.map(({ name, state }) => [name, { [STATE]: state.id, links: INTACT }]),
    ),
    packets: started.flatMap(({ name, outcome }) =>
      envelopesOf(setup, outcome, outcome.view.term).map((it) => ({ from: name, ...it })),
    ),
    history: { initial, after: historyAfter },
  };
}

function historyAfter(history: Seen, fact: Fact | Turn, name: string): Seen | null {
  if (fact.kind === "turn") {
    if (fact.number !== (history.turns[fact.of] ?? 0)) return null;
    return { ...history, turns: { ...history.turns, [fact.of]: fact.number + 1 } };
  }
  const after = structuredClone(history);
  record(after, fact, name);
  return after;
}

function overSteps(holds: (detail: Detail) => boolean): ClusterProperty {
  return { over: "step", holds: ({ detail }) => holds(detail as Detail) };
}

/** The live replay of a counterexample names and explains its violation. */
function invariantsOf({ servers, hasChanges }: Setup): ClusterProtocol["always"] {
  const all: Record<string, ClusterProperty> = {
    "properties over steps": overSteps(({ isViolation }) => !isViolation),
    [LOG_MATCHING]: { over: "pair", holds: (one, other) => logMatching(one, other) === null },
  };
  for (const [name, check] of Object.entries(OF_HISTORY)) {
    all[name] = { over: "history", holds: (history) => check(history) === null };
  }
  for (const [name, check] of Object.entries(OF_SERVER)) {
    all[name] = { over: "process-history", holds: (view, seen) => check(view, seen) === null };
  }
  if (hasChanges) return all;
  const enough = (holders: readonly string[]): boolean => 2 * holders.length > servers;
  return { ...all, [DURABILITY]: { over: "quorum", holds: hasAllCommitted, enough } };
}

function renamedWith(
  table: LocalStates,
  names: ReadonlyMap<string, string>,
  value: unknown,
): unknown {
  if (typeof value === "string") return names.get(value) ?? value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => renamedWith(table, names, item));
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) =>
      key === STATE
        ? [key, table.image(table.states[part] as LocalState, names).id]
        : [names.get(key) ?? key, renamedWith(table, names, part)],
    ),
  );
}
