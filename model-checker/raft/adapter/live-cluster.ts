/** One run of a cluster, event by event. It needs no digest. */
import type { Packet } from "../../protocol/protocol.ts";
import { isEqual } from "../../search/canonical.ts";
import { type Action, actorOf, type Envelope, type Event } from "./actions.ts";
import { isEnabled, namesOf, type Setup, startOf } from "./bounds.ts";
import { emptyHistory, factsOf, record } from "./history.ts";
import type { LiveRun, LiveStep } from "./live-run.ts";
import { hasAllCommitted, type Violation, violationIn } from "./properties.ts";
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

interface Link {
  readonly from: string;
  readonly to: string;
}

export class LiveCluster {
  /** In the order of sending. */
  readonly packets: Packet<Envelope>[] = [];
  readonly views = new Map<string, View>();
  readonly situations = new Set<string>();
  readonly steps: LiveStep[] = [];
  readonly setup: Setup;
  violation: Violation | null;
  /** As in `LiveRun`. */
  endingAt: number | undefined;
  /** The FIFO connections whose sender has not heard that they broke. */
  private readonly broken = new Map<string, Link>();
  private readonly links = new Map<string, Server["links"]>();
  private readonly history = emptyHistory();
  private readonly started: readonly Outcome[];
  private readonly adapter: Pick<Adapter, "ask">;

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
    this.violation = this.violationOfState([...this.views.keys()], true);
  }

  get run(): LiveRun {
    const { setup, started, steps, violation, endingAt } = this;
    return { setup, started, steps, violation, ...(endingAt === undefined ? {} : { endingAt }) };
  }

  hasAllCommitted(name: string): boolean {
    return hasAllCommitted(this.views.get(name) as View, this.history);
  }

  brokenConnections(): readonly Link[] {
    return [...this.broken.values()];
  }

  /** The messages that may arrive next, in the order of sending. */
  arrivals(): readonly Packet<Envelope>[] {
    if (this.setup.network !== "fifo") return [...this.packets];
    const byLink = Map.groupBy(this.packets, ({ from, to }) => from + to);
    return [...byLink.values()].flatMap((onLink) => onLink.slice(0, 1));
  }

  /** The same on one link. */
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
    if (kind === "lose") this.breakConnection(packet.from, packet.to);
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
    this.trackConnections(server, event, reply);
    this.views.set(server, step.view);
    this.links.set(server, step.links);
    for (const sending of step.sent) this.packets.push({ from: server, ...sending });
    for (const fact of step.facts) record(this.history, fact, server);
    const { staleRead, floors } = this.history;
    if (staleRead !== null && !Object.hasOwn(floors, staleRead.read)) {
      throw new AdapterError(`${server} answers the read ${staleRead.read}, which nobody asked`);
    }
    for (const name of step.situations) this.situations.add(name);
    const changed = isEqual(before.view, step.view) ? [] : [server];
    const { violation: own } = step;
    this.violation =
      own === null
        ? this.violationOfState(changed, step.facts.length > 0)
        : { ...own, explanation: `${server} ${own.explanation}` };
  }

  private trackConnections(server: string, event: Event, reply: Reply | null): void {
    const input = event.kind === "input" ? event.input : null;
    if (input?.kind === "disconnect") this.broken.delete(server + input.peer);
    if (input?.kind === "break") this.breakConnection(input.peer, server);
    const hasRestarted = reply !== null && "view" in reply && reply.restarted === true;
    if (!hasRestarted && !(input?.kind === "crash" && input.at === "now")) return;
    for (const peer of this.views.keys()) if (peer !== server) this.breakConnection(peer, server);
  }

  private breakConnection(from: string, to: string): void {
    if (this.setup.network === "fifo" && from !== to) this.broken.set(from + to, { from, to });
  }

  private violationOfState(changed: readonly string[], isHistoryNew: boolean): Violation | null {
    const { hasChanges, servers } = this.setup;
    return violationIn(this.views, this.history, hasChanges ? null : servers, {
      servers: changed,
      history: isHistoryNew,
    });
  }
}

function withoutDigest(reply: Reply): Reply {
  if ("panic" in reply) return reply;
  const { digest: _, ...outcome } = reply;
  return outcome;
}
