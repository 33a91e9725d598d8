/**
 * State transfer in "Viewstamped Replication Revisited" (Liskov and Cowling, 2012, section 5.2).
 * A replica that hears of a later view joins it, cuts its log back to its commit number, and asks
 * for the rest. If a view change comes first, its short log wins, and a committed operation is
 * lost. Published by Jack Vanlightly in his TLA+ analysis of the paper (2022).
 * FIXED=1: the replica keeps its log and its view until the new state arrives.
 */
import {
  type Protocol,
  type ProtocolBounds,
  type Sending,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

const isFixed = process.env["FIXED"] === "1";
const replicas = ["a", "b", "c"];
const faults = (replicas.length - 1) / 2;
const lastView = 6;

/** An operation is the view in which it was requested. */
type Log = readonly number[];
type Report = { readonly normalView: number; readonly log: Log };
interface Replica {
  view: number;
  /** The last view in which the status was normal. Below `view` during a view change. */
  normalView: number;
  log: Log;
  /** What it executed as a primary. Backups learn no commit number in this model. */
  executed: Log;
  starters: readonly string[];
  reports: readonly Report[];
  acknowledged: Readonly<Record<string, number>>;
}
type Message = { view: number } & (
  | { kind: "prepare" | "prepareOk"; length: number }
  | { kind: "startViewChange" | "getState" }
  | { kind: "doViewChange"; report: Report }
  | { kind: "startView" | "newState"; log: Log }
);
type Sent = readonly Sending<Message>[];

const primaryOf = (view: number) => replicas[view % replicas.length] as string;
const peersOf = (name: string) => replicas.filter((it) => it !== name);
const emptyTallies = { starters: [], reports: [], acknowledged: {} };

function startViewChange(name: string, replica: Replica, view: number): Sent {
  Object.assign(replica, emptyTallies, { view });
  return toAll(peersOf(name), { kind: "startViewChange", view });
}

function changeView(name: string, replica: Replica, message: Message, from: string): Sent {
  const { view } = message;
  const sent = view > replica.view ? startViewChange(name, replica, view) : [];
  if (replica.normalView === view) return sent;
  const report = { normalView: replica.normalView, log: replica.log };
  if (message.kind !== "doViewChange") {
    replica.starters = [...replica.starters, from].sort();
    if (replica.starters.length !== faults) return sent;
    return [...sent, { to: primaryOf(view), message: { kind: "doViewChange", view, report } }];
  }
  replica.reports = [...replica.reports, message.report];
  if (replica.reports.length <= faults) return sent;
  const { log } = replica.reports.reduce((best, it) =>
    (it.normalView - best.normalView || it.log.length - best.log.length) > 0 ? it : best,
  );
  Object.assign(replica, emptyTallies, { normalView: view, log });
  return [...sent, ...toAll<Message>(peersOf(name), { kind: "startView", view, log })];
}

function receive(name: string, replica: Replica, message: Message, from: string): Sent {
  const { view } = message;
  if (view < replica.view) return [];
  const acknowledge = () =>
    toAll<Message>([from], { kind: "prepareOk", view, length: replica.log.length });
  switch (message.kind) {
    case "startViewChange":
    case "doViewChange":
      return changeView(name, replica, message, from);
    case "startView":
    case "newState":
      if (replica.normalView === view && message.log.length <= replica.log.length) return [];
      Object.assign(replica, emptyTallies, { view, normalView: view, log: message.log });
      return acknowledge();
    case "getState":
      return toAll([from], { kind: "newState", view, log: replica.log });
    case "prepare":
      if (replica.normalView < replica.view) return [];
      if (view === replica.view && message.length <= replica.log.length + 1) {
        if (message.length > replica.log.length) replica.log = [...replica.log, view];
        return acknowledge();
      }
      if (view > replica.view && !isFixed) {
        const log = replica.log.slice(0, replica.executed.length);
        Object.assign(replica, emptyTallies, { view, normalView: view, log });
      }
      return toAll([from], { kind: "getState", view });
    case "prepareOk": {
      replica.acknowledged = { ...replica.acknowledged, [from]: message.length };
      const holders = Object.values(replica.acknowledged).filter((it) => it >= message.length);
      if (holders.length >= faults && message.length > replica.executed.length) {
        replica.executed = replica.log.slice(0, message.length);
      }
      return [];
    }
  }
}

const initial: Replica = { view: 0, normalView: 0, log: [], executed: [], ...emptyTallies };

export const protocol: Protocol<Replica, Message> = {
  processes: Object.fromEntries(replicas.map((name) => [name, initial])),
  inputs(name, { view, normalView }) {
    if (primaryOf(view) === name && normalView === view) return ["request"];
    return view < lastView ? ["timeout"] : [];
  },
  step(name, before, event) {
    const next = { ...before };
    if (event.kind === "message")
      return { next, sent: receive(name, next, event.message, event.from) };
    if (event.input === "timeout")
      return { next, sent: startViewChange(name, next, next.view + 1) };
    next.log = [...next.log, next.view];
    const prepare: Message = { kind: "prepare", view: next.view, length: next.log.length };
    return { next, sent: toAll(peersOf(name), prepare) };
  },
  always: {
    "executed operations agree": {
      over: "pair",
      holds: (one, other) => one.executed.every((it, i) => it === (other.executed[i] ?? it)),
    },
  },
};

export const bounds: ProtocolBounds = { inputs: { request: 8 } };
