/**
 * A transactional outbox. A shop stores each order with a row in its outbox, and sends the row until
 * a broker confirms it. The broker does the same towards billing, which charges a card.
 */
import { type Protocol, type ProtocolBounds, toAll } from "quorate/model-checker";

type Message = { type: "order" | "ack"; id: number };
type Input = { type: "place" } | { type: "send"; id: number };

/** The shop or the broker. All of it is in a database. */
class Sender {
  placed = 0;
  outbox = new Set<number>();

  receive({ type, id }: Message): void {
    if (type === "order") this.outbox.add(id);
    else this.outbox.delete(id);
  }
}

class Billing {
  handled = new Set<number>();
  charges = new Map<number, number>();

  receive({ id }: Message): void {
    if (this.handled.has(id)) return;
    this.handled.add(id);
    this.charges.set(id, (this.charges.get(id) ?? 0) + 1);
  }
}

/** Two common mistakes. Pass one to `outbox` below, and the check shows how it goes wrong. */
export interface Mistakes {
  /** A row counts as published as soon as it is sent. */
  readonly sendsOnce?: boolean;
  /** Billing keeps the ids that it has handled only in memory. */
  readonly forgetsIds?: boolean;
}

export function outbox(mistakes: Mistakes = {}): Protocol<Sender | Billing, Message, Input> {
  return {
    processes: { shop: new Sender(), broker: new Sender(), billing: new Billing() },

    inputs(name, service) {
      if (service instanceof Billing) return [];
      const sends = [...service.outbox].map((id): Input => ({ type: "send", id }));
      return name === "shop" ? [{ type: "place" }, ...sends] : sends;
    },

    step(name, service, event) {
      if (event.kind === "message") {
        const { from, message } = event;
        service.receive(message);
        if (message.type === "ack") return { next: service };
        return { next: service, sent: toAll([from], { type: "ack", id: message.id }) };
      }
      if (service instanceof Billing) throw new Error("billing has no inputs");
      if (event.input.type === "place") {
        service.outbox.add(++service.placed);
        return { next: service };
      }
      const { id } = event.input;
      if (mistakes.sendsOnce) service.outbox.delete(id);
      const to = name === "shop" ? "broker" : "billing";
      return { next: service, sent: toAll([to], { type: "order", id }) };
    },

    restart(_name, service) {
      if (service instanceof Billing && mistakes.forgetsIds) service.handled.clear();
      return service;
    },

    always: {
      "no order is charged twice": {
        over: "process",
        holds: (it) => it instanceof Sender || [...it.charges.values()].every((n) => n === 1),
      },
    },
    eventually: {
      "every order is charged": {
        over: "all",
        holds: ({ shop, billing }) => (billing as Billing).charges.size === (shop as Sender).placed,
      },
    },
  };
}

export const protocol = outbox();
export const bounds: ProtocolBounds = {
  network: "unordered-duplicating",
  crashes: 1,
  inputs: { place: 2 },
};
