/** The duties on concrete steps, in Node. The prover does not read this file. */
import type { Effect, KernelConfig, State } from "../../../kernel/index.ts";
import { falseIn } from "../../contract/evaluate.ts";
import type { Clauses } from "../../contract/terms.ts";
import { peerIn, type Scene, type Watch } from "../terms.ts";
import { acceptance, timersRun, timersStart } from "../theorem.ts";
import { type Deeds, deedsOf, KINDS, type Move, moveOf } from "./deeds.ts";
import { candidateDuties, restraint, voterDuties } from "./elections.ts";
import { flow, hasAName } from "./flow.ts";
import { loyalty, officeDuties, winnerDuties } from "./leadership.ts";
import { effectDuties } from "./messages.ts";
import { followerReadDuties, leaderReadDuties } from "./reads.ts";
import { compaction, followerDuties, leaderDuties, peerDuties } from "./replication.ts";

/** The duties of a step as a whole. */
export const DUTIES: readonly ((move: Move) => Clauses)[] = [
  peerDuties,
  leaderDuties,
  followerDuties,
  compaction,
  candidateDuties,
  voterDuties,
  restraint,
  winnerDuties,
  officeDuties,
  loyalty,
  leaderReadDuties,
  followerReadDuties,
];

/** The names of the assumptions of progress that this step does not meet. */
export function unmetFlow({ config, s, watch, peer }: Scene): readonly string[] {
  return falseIn({ hasAName: hasAName(config) }, flow(config, s, watch, peer));
}

/** The duties that a step to `n` with these effects neglects. */
export function neglectedDuties(scene: Scene, n: State, effects: readonly Effect[]): string[] {
  const all = effects.map((it) => deedsOf(scene, it));
  const did = Object.fromEntries(KINDS.map((it) => [it, all.some((deeds) => deeds[it])])) as Deeds;
  const move = moveOf(scene, n, did);
  return [
    ...falseIn(
      flow(scene.config, n, scene.watch, move.nextPeer),
      timersRun(scene, n, did),
      acceptance(scene, n),
      ...DUTIES.map((it) => it(move)),
      ...effects.map((it) => effectDuties(scene, it)),
    ),
  ];
}

/** The duties that `recover` neglects if it returns `n` with these effects. */
export function neglectedAtStart(
  config: KernelConfig,
  n: State,
  effects: readonly Effect[],
  watch: Watch,
): readonly string[] {
  const start = flow(config, n, watch, peerIn(n, watch.peer));
  return falseIn({ hasAName: hasAName(config) }, start, timersStart(config, n, effects));
}
