/**
 * Viewstamped Replication Revisited (Liskov and Cowling, 2012), on three replicas without disks. A
 * replica can recover into an earlier view than it has promised (Michael and others, DISC 2017).
 */
import type { Protocol, Sending } from "../../model-checker/index.ts";

type Log = number[];
type Message =
  | { kind: "prepare" | "prepare-ok"; view: number; op: number }
  | { kind: "start-view-change"; view: number }
  | { kind: "do-view-change"; view: number; log: Log; lastNormal: number }
  | { kind: "start-view"; view: number; log: Log }
  | { kind: "recovery"; nonce: number }
  | { kind: "recovery-response"; nonce: number; view: number; log: Log };
type Sent = Sending<Message>[];
type Committed = { view: number; log: Log };

const NAMES = ["r0", "r1", "r2"];
const primaryOf = (view: number): string => NAMES[view % NAMES.length]!;

class Replica {
  status = "normal";
  view = 0;
  lastNormal = 0;
  log: Log = [];
  commit = 0;
  nonce = 0;
  hasVoted = false;
  /** The logs that a view change or a recovery has collected, by sender. */
  logs: Record<string, Committed> = {};
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  get inputs(): string[] {
    if (this.status === "restarted") return ["recover"];
    if (this.status === "recovering") return [];
    return this.status === "normal" && primaryOf(this.view) === this.name
      ? ["request"]
      : ["timeout"];
  }

  act(input: string): Sent {
    if (input === "timeout") return this.changeView(this.view + 1);
    if (input === "request") {
      return this.broadcast({ kind: "prepare", view: this.view, op: this.log.push(this.view) });
    }
    this.status = "recovering";
    return this.broadcast({ kind: "recovery", nonce: this.nonce });
  }

  receive(from: string, message: Message): Sent {
    const { status, view } = this;
    if (message.kind === "recovery-response") {
      if (status === "recovering" && message.nonce === this.nonce) this.recover(from, message);
      return [];
    }
    if (status === "restarted" || status === "recovering") return [];
    if (message.kind === "recovery") {
      const log = primaryOf(view) === this.name ? this.log : [];
      const response = { kind: "recovery-response", nonce: message.nonce, view, log } as const;
      return status === "normal" ? [{ to: from, message: response }] : [];
    }
    if (message.view < view) return [];
    const isCurrent = status === "normal" && message.view === view;
    switch (message.kind) {
      case "prepare":
        if (!isCurrent || message.op !== this.log.length + 1) return [];
        this.log.push(view);
        return this.acknowledge(from);
      case "prepare-ok":
        if (isCurrent) this.commit = Math.max(this.commit, message.op);
        return [];
      case "start-view":
        if (isCurrent) return [];
        this.resume(message);
        return this.acknowledge(from);
      default: {
        const sent = message.view > view ? this.changeView(message.view) : [];
        return isCurrent ? [] : [...sent, ...this.elect(from, message)];
      }
    }
  }

  private elect(from: string, message: Message): Sent {
    const { view, log, lastNormal } = this;
    if (message.kind !== "do-view-change") {
      if (this.hasVoted) return [];
      this.hasVoted = true;
      return [{ to: primaryOf(view), message: { kind: "do-view-change", view, log, lastNormal } }];
    }
    const best = this.collect(from, { view: message.lastNormal, log: message.log });
    if (best === undefined) return [];
    this.resume({ view, log: best.log });
    return this.broadcast({ kind: "start-view", view, log: best.log });
  }

  private recover(from: string, { view, log }: Committed): void {
    const best = this.collect(from, { view, log });
    if (best && this.logs[primaryOf(best.view)]?.view === best.view) this.resume(best);
  }

  /** The latest log, once a quorum has sent one. */
  private collect(from: string, log: Committed): Committed | undefined {
    this.logs[from] = log;
    const all = Object.values(this.logs);
    if (all.length < 2) return undefined;
    return all.sort((x, y) => y.view - x.view || y.log.length - x.log.length)[0];
  }

  private resume({ view, log }: Committed): void {
    Object.assign(this, {
      status: "normal",
      view,
      lastNormal: view,
      log,
      hasVoted: false,
      logs: {},
    });
  }

  private changeView(view: number): Sent {
    Object.assign(this, { status: "view-change", view, hasVoted: false, logs: {} });
    return this.broadcast({ kind: "start-view-change", view });
  }

  private acknowledge(to: string): Sent {
    const op = this.log.length;
    return op === 0 ? [] : [{ to, message: { kind: "prepare-ok", view: this.view, op } }];
  }

  private broadcast(message: Message): Sent {
    return NAMES.filter((to) => to !== this.name).map((to) => ({ to, message }));
  }
}

export const viewstamped: Protocol<Replica, Message, string, Committed, Committed> = {
  processes: Object.fromEntries(NAMES.map((name) => [name, new Replica(name)])),
  inputs: (_name, replica) => replica.inputs,
  step(_name, next, event) {
    const before = next.commit;
    const sent =
      event.kind === "input" ? next.act(event.input) : next.receive(event.from, event.message);
    const { view, log, commit } = next;
    return { next, sent, seen: commit > before ? [{ view, log: log.slice(0, commit) }] : [] };
  },
  restart: (name, { nonce }) =>
    Object.assign(new Replica(name), { status: "restarted", nonce: nonce + 1 }),
  history: {
    initial: { view: 0, log: [] },
    after: (committed, fact) => (fact.log.length > committed.log.length ? fact : committed),
  },
  always: {
    "a later view has every committed operation": {
      over: "process-history",
      holds: ({ status, view, log }, committed) =>
        status !== "normal" ||
        view <= committed.view ||
        committed.log.every((it, i) => log[i] === it),
    },
  },
};

export const VIEWSTAMPED_BOUNDS = { crashes: 2, inputs: { request: 1, timeout: 1 } };
