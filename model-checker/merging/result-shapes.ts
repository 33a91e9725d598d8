/** What a search uses of each function's result, and so what must be equal in merged calls. */
import type { ByzantineMessage, ProtocolBounds, Reaction } from "../protocol/protocol.ts";
import { budgetOf, countOf } from "../protocol/reference-model.ts";
import type { NormalFormOf } from "./call-table.ts";
import type { MergedCalls } from "./merged-calls.ts";
import type { OwnInputs } from "./own-inputs.ts";
import { FAILED, type Results } from "./results.ts";

/** Turns a result into a number of `Results`. It may throw if the result is malformed. */
export type Shape<Result> = (result: Result, normalFormOf: NormalFormOf) => number;

const REACTION_FIELDS = ["next", "sent", "seen", "detail"];
const SENDING_FIELDS = ["to", "message"];

export class ResultShapes {
  private readonly merged: MergedCalls;
  private readonly results: Results;
  private readonly bounds: ProtocolBounds;
  private readonly ownInputs: OwnInputs;

  constructor(merged: MergedCalls, bounds: ProtocolBounds, ownInputs: OwnInputs) {
    this.merged = merged;
    this.results = merged.results;
    this.bounds = bounds;
    this.ownInputs = ownInputs;
  }

  readonly value: Shape<unknown> = (value, normalFormOf) => this.results.value(normalFormOf(value));

  readonly truth: Shape<unknown> = (holds) =>
    typeof holds === "boolean" ? this.results.text(holds ? "true" : "false") : FAILED;

  /** The order of messages counts only within one FIFO link. */
  readonly reaction: Shape<Reaction<unknown, unknown, unknown> | null> = (result, normalFormOf) => {
    const { results } = this;
    if (result === null) return results.text("disabled");
    for (const field in result) if (!REACTION_FIELDS.includes(field)) return FAILED;
    const { sent = [], seen = [] } = result;
    const next = this.value(result.next, normalFormOf);
    if (sent.length === 0 && seen.length === 0) return next;
    if (sent.some((it) => Object.keys(it).some((field) => !SENDING_FIELDS.includes(field))))
      return FAILED;
    const packets = sent.map(({ to, message }, at) => {
      const packet = this.addressed(to, message, normalFormOf);
      if (this.bounds.network !== "fifo") return packet;
      const ahead = sent.slice(0, at).filter((it) => it.to === to);
      return results.list([packet, results.text(String(ahead.length))]);
    });
    const facts = seen.map((fact) => this.value(fact, normalFormOf));
    return results.list([next, results.bag(packets), ...facts]);
  };

  /** The image of an input must use up the same budget as the input itself. */
  readonly inputs: Shape<readonly unknown[]> = (inputs, normalFormOf) => {
    const { results, bounds } = this;
    const parts = inputs.map((input) => {
      const part = this.value(this.ownInputs.keyOf(input), normalFormOf);
      if (bounds.inputs === undefined) return part;
      const budget = budgetOf(bounds, input);
      const isLimited = countOf(bounds.inputs, budget) !== undefined;
      return isLimited ? results.list([part, results.text(budget)]) : part;
    });
    return results.bag(parts);
  };

  readonly forgeries: Shape<readonly ByzantineMessage<unknown>[]> = (forgeries, normalFormOf) => {
    const { results } = this;
    const parts = forgeries.map(({ to, message, quotes = [] }) => {
      const quoted = quotes.map((it) => this.addressed(it.from, it.message, normalFormOf));
      return results.list([this.addressed(to, message, normalFormOf), results.bag(quoted)]);
    });
    return results.bag(parts);
  };

  private addressed(name: string, message: unknown, normalFormOf: NormalFormOf): number {
    const { results, merged } = this;
    return results.list([results.name(merged.positionOf(name)), this.value(message, normalFormOf)]);
  }
}
