/** What the rule of votes promises. */
import type { Scope } from "./scopes.ts";

export interface View {
  /** The state in its memory, and that in its snapshot. */
  readonly value: string;
  readonly saved: string;
  readonly refuses: boolean;
  readonly hasFailedReplay: boolean;
  readonly hasRestarted: boolean;
}

export type All = Readonly<Record<string, View>>;
export type Rules = Readonly<Record<string, (all: All) => boolean>>;

export const SERVES = "some server serves";
export const ENDS_SERVING = "some server serves in the end";
export const OLD_RESULTS = "failed replays outvote nobody";
export const KEEPS = "only a majority makes the holder of a result drop it";
export const HEALTHY = "no server of a healthy cluster refuses";
export const RECOVERS = "a server with the state of a majority serves";
export const AGREES = "the servers that serve have one state";
export const SAVES = "a result that no majority outvotes or shares is in a snapshot";
export const REMEMBERS = "a restart with the same state ends no refusal";
export const RESTS = "the rounds of an idle cluster end";

export function remembers(before: View, next: View): boolean {
  const isSame = before.hasRestarted !== next.hasRestarted && before.value === next.value;
  return !isSame || !before.refuses || next.refuses;
}

/** `goals` must hold in the end, and `situations` in some state. */
export function propertiesOf(scope: Scope): Record<"invariants" | "goals" | "situations", Rules> {
  const { states, leaders, learners = [], deployed = "" } = scope;
  const voters = Object.keys(states).filter((it) => !learners.includes(it));
  const running = voters.filter((it) => !scope.down?.includes(it));
  const holder = leaders.charAt(0);
  const result = states[holder]!.charAt(0);
  const isMajority = (all: All, value: string) =>
    2 * running.filter((it) => all[it]!.value === value && !all[it]!.hasFailedReplay).length >
    voters.length;
  const hasMajority = (all: All) => Object.values(all).some((it) => isMajority(all, it.value));
  const serving = (all: All) => Object.values(all).filter((it) => !it.refuses);
  const refusing = (all: All) => Object.keys(all).filter((it) => all[it]!.refuses);
  return {
    invariants: {
      [HEALTHY]: (all) => refusing(all).length === 0 || scope.refuses,
      [OLD_RESULTS]: (all) => !all[holder]!.refuses || !deployed,
      // A restarted server may believe a late note of an earlier round, until the next arrives.
      [SERVES]: (all) => Object.values(all).some((it) => !it.refuses || it.hasRestarted),
      [KEEPS]: (all) => {
        const { value, saved, hasRestarted } = all[holder]!;
        const isOutvoted = isMajority({ ...all, [holder]: { ...all[holder]!, value: "" } }, value);
        return [result, "0"].includes(value) || isOutvoted || (hasRestarted && !saved);
      },
    },
    goals: {
      [ENDS_SERVING]: (all) => Object.values(all).some((it) => !it.refuses || it.hasFailedReplay),
      [RECOVERS]: (all) => refusing(all).every((it) => !isMajority(all, all[it]!.value)),
      [AGREES]: (all) => {
        // A leader that refuses hands over, but no scope has a term after its last.
        const mustHandOver = all[leaders.at(-1)!]!.refuses && !hasMajority(all);
        return mustHandOver || new Set(serving(all).map((it) => it.value.toLowerCase())).size <= 1;
      },
      [SAVES]: (all) => {
        const { saved, hasRestarted } = all[holder]!;
        const isSafe = hasMajority(all) || deployed.length > 1 || !!scope.kind;
        // A crash before the snapshot loses the result under any rule.
        return isSafe || hasRestarted || saved === result;
      },
    },
    situations: {
      "the scope has its outcome": (all) => refusing(all).length > 0 === scope.refuses,
    },
  };
}
