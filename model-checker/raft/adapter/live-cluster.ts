/** One run of a cluster, event by event. It needs no digest. */
import type { Packet } from "../../protocol/protocol.ts";
import { encode, isEqual } from "../../search/canonical.ts";
import { type Action, actorOf, type Envelope, type Event } from "./actions.ts";
import { isEnabled, namesOf, type Setup, startOf } from "./bounds.ts";
import { actionText } from "./format.ts";
import { emptyHistory, factsOf, record } from "./history.ts";
import type { LiveRun, LiveStep } from "./live-run.ts";
import { notDeterministic } from "./local-states.ts";
import { type Violation, violationIn } from "./properties.ts";
import {
  envelopesOf,
  INTACT,
  type Server,
  serverStep,
  startedOutcome,
  wireEventOf,
} from "./server-step.ts";
import { BLANK } from "./views.ts";
import { type Adapter, AdapterError, type Outcome, type Reply, type View } from "./wire.ts";

export class LiveCluster {
  /** In the order of sending. */
  readonly packets: Packet<Envelope>[] = [];
  readonly views = new Map<string, View>();
  readonly situations = new Set<string>();
  readonly steps: LiveStep[] = [];
  violation: Violation | null;
  private readonly links = new Map<string, Server["links"]>();
  private readonly history = emptyHistory();
  private readonly started: readonly Outcome[];
  private readonly adapter: Pick<Adapter, "ask">;
  private readonly setup: Setup;

  constructor(adapter: Pick<Adapter, "ask">, setup: Setup) {
    this.adapter = adapter;
    this.setup = setup;
    this.started = namesOf(setup).map((server) => {
      const request = { server, start: startOf(setup, server), events: [], digest: false };
      const { digest: _, ...outcome } = startedOutcome(server, adapter.ask(request));
      const { view } = outcome;
      this.views.set(server, view);
      for (const it of envelopesOf(setup, outcome, view.term)) {
        this.packets.push({ from: server, ...it });
      }
      for (const fact of factsOf(BLANK, view)) record(this.history, fact, server);
      return outcome;
    });
    this.violation = this.violationOfState();
  }

  get run(): LiveRun {
    const { setup, started, steps, violation } = this;
    return { setup, started, steps, violation };
  }

  /** The messages that may arrive next. */
  deliverable(from: string, to: string): readonly Packet<Envelope>[] {
    const onLink = this.packets.filter((it) => it.from === from && it.to === to);
    return this.setup.network === "fifo" ? onLink.slice(0, 1) : onLink;
  }

  /** `action` if it is enabled. With `similar`, a message of the same kind may stand in. */
  resolve(action: Action, match: "exact" | "similar"): Action | null {
    if (action.kind === "input") {
      const view = this.views.get(action.name);
      return view !== undefined && isEnabled(action.input, view) ? action : null;
    }
    const candidates = this.deliverable(action.from, action.to);
    if (candidates.some(({ message }) => isEqual(message, action.message))) return action;
    const similar = candidates.findLast((it) => it.message.body.kind === action.message.body.kind);
    return match === "similar" && similar !== undefined ? { kind: action.kind, ...similar } : null;
  }

  /** Takes an enabled action. */
  take(action: Action): void {
    if (action.kind === "input") {
      this.step(action, { kind: "input", input: action.input });
      return;
    }
    const { kind, ...packet } = action;
    const at = this.packets.findIndex((it) => isEqual(it, packet));
    if (kind !== "duplicate") this.packets.splice(at, 1);
    if (kind === "lose") this.steps.push({ action, reply: null });
    else this.step(action, { kind: "message", from: packet.from, message: packet.message });
  }

  private step(action: Action, event: Event): void {
    const server = actorOf(action);
    const before = {
      view: this.views.get(server) as View,
      links: this.links.get(server) ?? INTACT,
    };
    const wireEvent = wireEventOf(this.setup, before.links, event);
    const reply =
      wireEvent && withoutDigest(this.adapter.ask({ server, events: [wireEvent], digest: false }));
    const step = serverStep(this.setup, server, before, event, reply);
    this.steps.push({ action, reply });
    this.views.set(server, step.view);
    this.links.set(server, step.links);
    for (const sending of step.sent) this.packets.push({ from: server, ...sending });
    for (const fact of step.facts) record(this.history, fact, server);
    const { staleRead, floors } = this.history;
    if (staleRead !== null && !Object.hasOwn(floors, staleRead.read)) {
      throw new AdapterError(`${server} answers the read ${staleRead.read}, which nobody asked`);
    }
    for (const name of step.situations) this.situations.add(name);
    const { violation: own } = step;
    this.violation =
      own === null
        ? this.violationOfState()
        : { ...own, explanation: `${server} ${own.explanation}` };
  }

  private violationOfState(): Violation | null {
    const { hasChanges, servers } = this.setup;
    return violationIn(this.views, this.history, hasChanges ? null : servers);
  }
}

function withoutDigest(reply: Reply): Reply {
  if ("panic" in reply) return reply;
  const { digest: _, ...outcome } = reply;
  return outcome;
}

/**
 * Takes `actions` up to the first violation. An action that is not enabled ends an `exact` run, and
 * is skipped in a `similar` one.
 */
export function play(
  adapter: Pick<Adapter, "ask">,
  setup: Setup,
  actions: readonly Action[],
  match: "exact" | "similar",
): LiveRun {
  const cluster = new LiveCluster(adapter, setup);
  for (const wanted of actions) {
    const action = cluster.resolve(wanted, match);
    if (cluster.violation !== null || (action === null && match === "exact")) break;
    if (action !== null) cluster.take(action);
  }
  return cluster.run;
}

export function actionsOf({ steps }: LiveRun): readonly Action[] {
  return steps.map(({ action }) => action);
}

/** The number of the first step in which two runs differ; 0 for the start, null for none. */
export function firstDifference(one: LiveRun, other: LiveRun): number | null {
  if (encode(one.started) !== encode(other.started)) return 0;
  const at = one.steps.findIndex((step, i) => encode(step) !== encode(other.steps[i]));
  return at < 0 ? null : at + 1;
}

/** @throws AdapterError unless the actions of `run` give the same replies again. */
export function assertReproducible(adapter: Adapter, run: LiveRun): void {
  const again = play(adapter, run.setup, actionsOf(run), "exact");
  const at = firstDifference(run, again);
  if (at === null) return;
  const [first, second] = [run, again].map((it) => it.steps[at - 1]?.reply ?? it.started);
  const action = run.steps[at - 1]?.action;
  const place = action === undefined ? "the start" : `step ${at} of a run: ${actionText(action)}`;
  throw notDeterministic(place, first, second);
}
