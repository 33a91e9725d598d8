/** The first run has the invariant, and each event keeps it. */
import {
  type Event,
  type KernelConfig,
  recover,
  type ServerId,
  step,
} from "../../../../kernel/index.ts";
import type { Founding } from "../../../statement/cluster.ts";
import type { Run } from "../../../statement/progress/live-quorum.ts";
import { StartIsQuiet } from "../../cluster/disks.ts";
import { probeOf } from "../../cluster/ghost.ts";
import { growsAt } from "../../cluster/monotonicity.ts";
import { messageAt, sendsAt } from "../../cluster/predicates.ts";
import { logsBeginWithFoundingEntryHolds } from "../../model/fact-lemmas.ts";
import { type Inner, take } from "../../system/inner.ts";
import { any, byRecover, byVoters, fold, type Model, unfold } from "../../tactics.ts";
import { NoChangeIsAhead, sameLogsPutNoChangeAhead, stepPutsNoChangeAhead } from "./changes.ts";
import { type Ghost, type Hypothesis, isLiveNewcomer, type Probe, probeWith } from "./invariant.ts";
import {
  firstStartHasNewcomerFacts,
  newcomerFactsStayTrue,
  restartKeepsNewcomerFacts,
  stepBeginsRight,
  stepKnowsOnlyByChange,
  stepPutsNoNewcomerAhead,
  stepSendsAfterAChange,
} from "./newcomers.ts";

interface Choice {
  readonly ghost: Ghost;
  readonly check: Hypothesis;
}

export function atFirst(
  founding: Founding,
  _live: readonly ServerId[],
  startsApart: (id: ServerId) => void,
  inner: Inner,
): Choice {
  const check = ({ id, newcomer }: Probe): void => {
    startsApart(id);
    byVoters({ ...founding.founders }, newcomer);
    fold(NoChangeIsAhead, inner.ghost.model);
  };
  return { ghost: { inner }, check };
}

/** Shows that what the invariant says of the probe's turn and message holds in `newModel`. */
function carry(run: Run, before: Hypothesis, model: Model, newModel: Model, probe: Probe): void {
  const { id, turn, position, message, newcomer } = probe;
  const { state, effects } = run.cluster.turn(id, turn);
  before(probe);
  logsBeginWithFoundingEntryHolds(model, 0);
  growsAt(model, newModel, 0);
  newcomerFactsStayTrue(model, newModel, newcomer, state, message);
  if (sendsAt(effects, position))
    newcomerFactsStayTrue(model, newModel, newcomer, state, messageAt(effects, position));
}

/** An event that leaves the model as it is, and reads the effect at this place. */
function keepsTheModel(before: Hypothesis, place: Partial<Probe>, taken: () => Inner): Choice {
  before(probeWith(place));
  const check = (probe: Probe): void => {
    before(probe);
    before({ ...probe, ...place });
  };
  return { ghost: { inner: taken() }, check };
}

export const KEEPS = {
  step(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, event: Event, reported: number) {
    const [{ cluster }, { model }] = [run, ghost.inner.ghost];
    const [turn, first] = [cluster.lastTurn(id), cluster.history.firstMembers(id)];
    const message = event.kind === "message" ? event.message : any("Message");
    const { config, state } = cluster.turn(id, turn);
    const next = step(config, state, event).state;
    before(probeWith({ id, turn: reported, message }));
    before(probeWith({ id, turn }));
    const inner = take(ghost.inner, "step", id, event, reported);
    const newModel = inner.ghost.model;
    stepPutsNoChangeAhead(model, newModel, config, state, event);
    const check = (probe: Probe): void => {
      const { position, newcomer } = probe;
      carry(run, before, model, newModel, probe);
      before({ ...probe, id, turn, message });
      stepBeginsRight(model, first, config, state, event, position);
      if (!isLiveNewcomer(run, newcomer)) return;
      stepKnowsOnlyByChange(model, newcomer, config, state, event);
      if (id === newcomer) stepPutsNoNewcomerAhead(model, first, config, state, event);
      newcomerFactsStayTrue(model, newModel, newcomer, next, message);
      stepSendsAfterAChange(model, newModel, newcomer, config, state, event, position);
    };
    return { ghost: { inner }, check };
  },

  start(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, config: KernelConfig): Choice {
    const [{ cluster }, { model }] = [run, ghost.inner.ghost];
    const [turn, disk] = [cluster.lastDurable(id), cluster.disk(id)];
    const [stored, started] = [cluster.turn(id, turn), recover(config, disk).state];
    const first = cluster.history.firstMembers(id);
    before(probeWith({ id, turn }));
    ghost.inner.before(probeOf({ part: "restarts", id }));
    const inner = take(ghost.inner, "start", id, config);
    const newModel = inner.ghost.model;
    byRecover(newModel, config, disk);
    inner.before(probeOf({ config: stored.config, state: stored.state }));
    sameLogsPutNoChangeAhead(model, newModel);
    const check = (probe: Probe): void => {
      const { position, newcomer } = probe;
      carry(run, before, model, newModel, probe);
      carry(run, before, model, newModel, { ...probe, id, turn });
      unfold(StartIsQuiet, config, disk, position);
      if (turn < 0) firstStartHasNewcomerFacts(newModel, first, newcomer, disk, config, started);
      else
        restartKeepsNewcomerFacts(
          newModel,
          first,
          newcomer,
          disk,
          stored.config,
          stored.state,
          config,
          started,
        );
    };
    return { ghost: { inner }, check };
  },

  write(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId): Choice {
    before(probeWith({ id, turn: run.cluster.lastDurable(id) + 1 }));
    const inner = take(ghost.inner, "write", id);
    const [model, newModel] = [ghost.inner.ghost.model, inner.ghost.model];
    sameLogsPutNoChangeAhead(model, newModel);
    return { ghost: { inner }, check: (probe) => carry(run, before, model, newModel, probe) };
  },

  send: (_: Run, { inner }: Ghost, before: Hypothesis, id: ServerId, turn: number, at: number) =>
    keepsTheModel(before, { id, turn, position: at }, () => take(inner, "send", id, turn, at)),

  feed(run: Run, { inner }: Ghost, before: Hypothesis, id: ServerId): Choice {
    const { turn, position } = run.cluster.machine(id);
    return keepsTheModel(before, { id, turn, position }, () => take(inner, "feed", id));
  },

  tick: (_: Run, { inner }: Ghost, before: Hypothesis, id: ServerId, time: number): Choice =>
    keepsTheModel(before, { id }, () => take(inner, "tick", id, time)),

  crash: (_: Run, { inner }: Ghost, before: Hypothesis, id: ServerId): Choice =>
    keepsTheModel(before, { id }, () => take(inner, "crash", id)),
};
