/**
 * Kafka's truncation by leader epoch, as KIP-101 introduced it. The bug is that of KIP-279, "Fix
 * log divergence between leader and follower after fast leader fail over" (2018). A follower asks
 * where its last epoch ends. A leader that never saw this epoch answers for an earlier one, without
 * saying so, and the follower keeps records that the leader lacks. All brokers stay in sync (ISR).
 * FIXED=1: the answer names its epoch, and the follower truncates and asks until both know it.
 */
import {
  type Protocol,
  type ProtocolBounds,
  type Sending,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

const isFixed = process.env["FIXED"] === "1";
const brokers = [..."abcdefghijklmnop"];

interface Broker {
  role: "controller" | "idle" | "leader" | "truncating" | "following";
  epoch: number;
  /** A record is the epoch in which it was written. */
  log: readonly number[];
  /** The log up to the high watermark, when this broker last raised that. */
  committed: readonly number[];
  fetched: Readonly<Record<string, number>>;
}
type Message = { epoch: number } & (
  | { kind: "leaderIs"; leader: string }
  | { kind: "askEnd"; logEpoch: number }
  | { kind: "end"; logEpoch: number; offset: number }
  | { kind: "fetch"; offset: number }
  | { kind: "records"; records: readonly number[] }
);
type Input = { kind: "elect"; leader: string } | { kind: "produce" };
type Sent = readonly Sending<Message>[];

const upTo = (log: readonly number[], epoch: number) => log.filter((it) => it <= epoch);

function askEnd({ epoch, log }: Broker, leader: string): Sent {
  return toAll([leader], { kind: "askEnd", epoch, logEpoch: log.at(-1) ?? 0 });
}

function fetchMore(broker: Broker, leader: string): Sent {
  broker.role = "following";
  return toAll([leader], { kind: "fetch", epoch: broker.epoch, offset: broker.log.length });
}

function receive(name: string, broker: Broker, message: Message, from: string): Sent {
  const { epoch } = message;
  if (message.kind === "leaderIs") {
    if (epoch <= broker.epoch) return [];
    const role = message.leader === name ? "leader" : "truncating";
    Object.assign(broker, { role, epoch, fetched: {} });
    return role === "leader" ? [] : askEnd(broker, message.leader);
  }
  if (epoch !== broker.epoch) return [];
  switch (message.kind) {
    case "askEnd": {
      const known = upTo(broker.log, message.logEpoch);
      const logEpoch = known.at(-1) ?? 0;
      return toAll([from], { kind: "end", epoch, logEpoch, offset: known.length });
    }
    case "end": {
      broker.log = broker.log.slice(0, message.offset);
      if (!isFixed) return fetchMore(broker, from);
      broker.log = upTo(broker.log, message.logEpoch);
      const isShared = (broker.log.at(-1) ?? 0) === message.logEpoch;
      return isShared ? fetchMore(broker, from) : askEnd(broker, from);
    }
    case "fetch": {
      broker.fetched = { ...broker.fetched, [from]: message.offset };
      const offsets = brokers.filter((it) => it !== name).map((it) => broker.fetched[it] ?? 0);
      const watermark = Math.min(...offsets);
      if (watermark > broker.committed.length) broker.committed = broker.log.slice(0, watermark);
      const records = broker.log.slice(message.offset);
      return records.length > 0 ? toAll([from], { kind: "records", epoch, records }) : [];
    }
    case "records":
      broker.log = [...broker.log, ...message.records];
      return fetchMore(broker, from);
  }
}

const initial: Broker = { role: "idle", epoch: 0, log: [], committed: [], fetched: {} };

export const protocol: Protocol<Broker, Message, Input> = {
  processes: {
    controller: { ...initial, role: "controller" },
    ...Object.fromEntries(brokers.map((name) => [name, initial])),
  },
  inputs(_name, { role, log, epoch }) {
    if (role === "controller") return brokers.map((leader) => ({ kind: "elect", leader }));
    return role === "leader" && log.at(-1) !== epoch ? [{ kind: "produce" }] : [];
  },
  step(name, before, event) {
    const next = { ...before };
    if (event.kind === "message")
      return { next, sent: receive(name, next, event.message, event.from) };
    if (event.input.kind === "produce")
      return { next: { ...next, log: [...next.log, next.epoch] } };
    next.epoch += 1;
    const { leader } = event.input;
    return { next, sent: toAll<Message>(brokers, { kind: "leaderIs", epoch: next.epoch, leader }) };
  },
  always: {
    "every broker holds the committed records": {
      over: "pair",
      holds: (one, other) =>
        other.role === "controller" || one.committed.every((it, i) => it === other.log[i]),
    },
  },
};

export const bounds: ProtocolBounds = { inputs: { elect: 4 } };
