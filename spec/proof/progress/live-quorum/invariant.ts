/** The invariant: the facts of `newcomers.ts`, of each turn and each message. */

import type { KernelConfig, Message, ServerId, State } from "../../../../kernel/index.ts";
import { type Clauses, excludes } from "../../../contract/terms.ts";
import type { Cluster } from "../../../statement/cluster.ts";
import type { Run } from "../../../statement/progress/live-quorum.ts";
import { hasVoter } from "../../../statement/voters.ts";
import type { Inner } from "../../system/inner.ts";
import { any } from "../../tactics.ts";
import { sameCluster } from "../same-cluster.ts";
import { NoChangeIsAhead } from "./changes.ts";
import {
  BeginsRight,
  FollowsAChange,
  hasVotersIfSnapshot,
  holdsOfSend,
  IsNotAhead,
  KnowsOnlyByChange,
} from "./newcomers.ts";

export interface Ghost {
  readonly inner: Inner;
}

/** `turn` is a turn of `id`, and `position` that of an effect in it. */
export interface Probe {
  readonly id: ServerId;
  readonly turn: number;
  readonly position: number;
  readonly message: Message;
  readonly config: KernelConfig;
  readonly state: State;
  readonly newcomer: ServerId;
}

export type Hypothesis = (probe: Probe) => void;

export const GHOST = {};

export const PROBE = {
  id: "Name",
  turn: "Int",
  position: "Int",
  message: "Message",
  config: "Config",
  state: "State",
  newcomer: "Name",
};

export const isLiveNewcomer = ({ cluster, live }: Run, id: ServerId): boolean =>
  live.includes(id) && cluster.history.firstMembers(id).voters.length === 0;

export function invariant(run: Run, { inner }: Ghost, probe: Probe): Clauses {
  const [{ cluster }, { model }] = [run, inner.ghost];
  const { id, turn, position, message, newcomer } = probe;
  const first = cluster.history.firstMembers(id);
  const { state, effects } = cluster.turn(id, turn);
  const isTurn = turn >= 0 && turn <= cluster.lastTurn(id);
  const isNew = isLiveNewcomer(run, newcomer);
  const isRight = (it: Message): boolean =>
    hasVotersIfSnapshot(it) && (!isNew || FollowsAChange(model, newcomer, it));
  return {
    ...samePast(cluster, inner.state, probe),
    startsApart: !isNew || excludes(first, newcomer),
    isNoFounder: !isNew || !hasVoter(model.entry(0, 0).config, newcomer),
    noChangeIsAhead: NoChangeIsAhead(model),
    beginsRight: !isTurn || BeginsRight(first, state),
    knowsOnlyByChange: !isTurn || !isNew || KnowsOnlyByChange(model, newcomer, state),
    isNotAhead: !isTurn || !isNew || id !== newcomer || IsNotAhead(model, state),
    effects: !isTurn || holdsOfSend(effects, position, isRight),
    messages: !cluster.wasSent(message) || isRight(message),
  };
}

/** The two clusters agree in all that their events and the properties read. */
function samePast(a: Cluster, b: Cluster, probe: Probe): Clauses {
  const { config, state } = probe;
  return {
    ...sameCluster(a, b, probe),
    samePast:
      a.requests.committed === b.requests.committed &&
      a.wasIn(config, state) === b.wasIn(config, state),
  };
}

/** A probe of which only these fields matter. */
export function probeWith(fields: Partial<Probe>): Probe {
  const values = { message: any("Message"), config: any("Config"), state: any("State") };
  return { id: "", turn: 0, position: 0, newcomer: "", ...values, ...fields };
}
