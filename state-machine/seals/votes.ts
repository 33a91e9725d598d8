/** The rule by which a leader decides whose seal stands. It is a pure function. */
import { type Configuration, isQuorum, isVoter, type ServerId } from "../../kernel/index.ts";
import { likenessOf, type Seal } from "./seal.ts";

/**
 * `outvoted`: its seal has differed from one that stood. `unreplayed`: its replay has not given its
 * stored seal. Neither kind of server serves.
 */
export type Standing = "sound" | "outvoted" | "unreplayed";

/** What one server says in one round. */
export interface Ballot {
  readonly standing: Standing;
  /** It has acknowledged results that no majority is known to share. */
  readonly hasLed?: boolean | undefined;
  /** Absent if it could make none. */
  readonly seal?: Seal | undefined;
}

export interface Verdict {
  readonly seal: Seal;
  /**
   * Who has this seal. `majority`: a quorum has just this one. `tolerance`: no seal of a quorum
   * differs from it. `leader`: no quorum agrees, and only the leader's responses were acknowledged.
   * `pardon`: a quorum has it, but all of them refuse, as after each has stood alone against a
   * leader. They serve again, and nobody else stops before they have said so.
   */
  readonly by: "majority" | "tolerance" | "leader" | "pardon";
}

/**
 * Only the seal of a server that serves stops another, so no verdict stops them all.
 * Undefined while there is none. With `isOverdue`, the voters without a ballot are not awaited.
 */
export function verdictOf(
  leader: ServerId,
  ballots: ReadonlyMap<ServerId, Ballot>,
  configuration: Configuration,
  isOverdue: boolean,
): Verdict | undefined {
  // Servers with a changed `apply` agree with each other, and must not outvote the old results.
  const votes = [...ballots].flatMap(([id, { standing, seal, hasLed }]) =>
    seal && standing !== "unreplayed" && isVoter(configuration, id)
      ? { id, standing, seal, hasLed }
      : [],
  );
  const sound = votes.filter((it) => it.standing === "sound");
  const own = sound.find((it) => it.id === leader);
  const saying = (kind: string, seal: Seal, among: typeof votes): ServerId[] =>
    among.filter((it) => likenessOf(it.seal, seal).kind === kind).map((it) => it.id);
  for (const { seal } of own ? [own, ...sound] : sound) {
    const equal = saying("equal", seal, votes);
    if (isQuorum(configuration, equal)) return { seal, by: "majority" };
    if (isQuorum(configuration, [...equal, ...saying("alike", seal, sound)]))
      return { seal, by: "tolerance" };
  }
  const shared = votes.find(({ seal }) => isQuorum(configuration, saying("equal", seal, votes)));
  if (shared) return { seal: shared.seal, by: "pardon" };
  const voters = [...configuration.voters, ...configuration.outgoingVoters];
  // A new leader that has acknowledged nothing yields to the one before it.
  const { seal } = [own, ...sound].find((it) => it?.hasLed) ?? own ?? {};
  if (!seal || !(isOverdue || voters.every((id) => ballots.has(id)))) return undefined;
  const isDisputed = votes.some((it) => likenessOf(it.seal, seal).kind === "differs");
  return isDisputed ? { seal, by: "leader" } : undefined;
}
