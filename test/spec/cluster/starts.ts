/** `isWellFormed` and `newcomers.ts` on a real run, for each server as the watched. */
import type { Configuration, Effect, ServerId, State } from "../../../kernel/index.ts";
import { type Clauses, last } from "../../../spec/contract/terms.ts";
import { hasSoundChanges } from "../../../spec/contract/well-formed.ts";
import * as newcomers from "../../../spec/progress/newcomers.ts";
import { sent } from "../../../spec/progress/terms.ts";
import { lastTerm } from "../../../spec/proof/cluster/link.ts";
import { isWellFormed } from "../../../spec/proof/cluster/well-formed.ts";
import type { Core, History } from "../../../spec/proof/model/core.ts";

export class Starts {
  readonly #first = new Map<ServerId, Configuration>();

  noteFirst(id: ServerId, members: Configuration): void {
    this.#first.set(id, members);
  }

  /** What must hold after a call of server `id`. */
  claims(
    g: Core & History,
    id: ServerId,
    n: State,
    effects: readonly Effect[],
  ): readonly Clauses[] {
    const messages = effects.flatMap((it) => sent(it) ?? []);
    const joiners = [...this.#first]
      .map(([name, { voters }]) => ({ id: name, isNew: voters.length === 0 }))
      .filter((x) => [...this.#first].every((start) => newcomers.startsApart(x, ...start)));
    return [
      isWellFormed(n),
      ...joiners.map((x) => newcomers.joinsInOrder(g, x, id, n)),
      {
        hasSoundChanges: messages.every(hasSoundChanges),
        changesFollowCommits: newcomers.changesFollowCommits(g, g, lastTerm(n), last(n)),
        followsAChange: joiners.every((x) =>
          messages.every((m) => newcomers.followsAChange(g, x, m)),
        ),
      },
    ];
  }
}
