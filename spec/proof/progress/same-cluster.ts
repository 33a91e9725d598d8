/** Each ghost holds a cluster with the invariant of safety. That must be the cluster of the run. */
import type { Message, ServerId } from "../../../kernel/index.ts";
import type { Clauses } from "../../contract/terms.ts";
import type { Cluster } from "../../statement/cluster.ts";
import { at } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { within } from "../cluster/predicates.ts";

/** The variables of a "for all" that each invariant has. */
export interface Place {
  readonly id: ServerId;
  readonly turn: number;
  readonly position: number;
  readonly message: Message;
}

export const PLACE = { id: "Name", turn: "Int", position: "Int", message: "Message" };

/** The two clusters agree in all that their events read. */
export function sameCluster(
  a: Cluster,
  b: Cluster,
  { id, turn, position, message }: Place,
): Clauses {
  const [one, other] = [a.turn(id, turn), b.turn(id, turn)];
  return {
    sameServer:
      a.isUp(id) === b.isUp(id) &&
      a.lastTurn(id) === b.lastTurn(id) &&
      a.lastDurable(id) === b.lastDurable(id) &&
      a.machine(id).turn === b.machine(id).turn &&
      a.machine(id).position === b.machine(id).position &&
      a.clocks.now(id) === b.clocks.now(id) &&
      isSame(a.disk(id), b.disk(id)),
    sameTurn:
      isSame(one.config, other.config) &&
      isSame(one.state, other.state) &&
      one.effects.length === other.effects.length &&
      (!within(position, one.effects) ||
        isSame(at(one.effects, position), at(other.effects, position))),
    sameNetwork: a.wasSent(message) === b.wasSent(message),
    sameFounding:
      a.history.areFirstMembersSound === b.history.areFirstMembersSound &&
      isSame(a.history.firstMembers(id), b.history.firstMembers(id)),
  };
}
