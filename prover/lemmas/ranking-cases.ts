/** The cases of `spec/rankings/`. */
import { type Deeds, KINDS } from "../../spec/duties/deeds.ts";
import * as rankings from "../../spec/rankings/index.ts";
import * as kernel from "../raft/shapes.ts";
import { anyVariant, boolean, type Fields, record, type Shape } from "../symbolic/shapes.ts";
import type { Lemma } from "./lemma.ts";

const { config, state, effect, watch } = kernel;
const did = record<Deeds>(Object.fromEntries(KINDS.map((it) => [it, boolean])) as Fields<Deeds>);
const call = record<rankings.Call>({ config, s: state, n: state, did, effect });
const event = anyVariant(kernel.events);

/** The parameters after `watch`. */
const lemma = (title: string, proves: Lemma["proves"], rest: Record<string, Shape>): Lemma => ({
  title,
  proves,
  parameters: { watch, ...rest },
});
const [a, b, c, d, e] = [call, call, call, call, call];

export const RANKING_LEMMAS: readonly Lemma[] = [
  lemma("a peer is never set back", rankings.peerIsNeverSetBack, { call, event }),
  lemma("a sure message gains", rankings.sureMessageGains, { a, event, b, c }),
  lemma("a heartbeat helps", rankings.heartbeatHelps, { a, b, c, d, e }),
  lemma("a report helps", rankings.reportHelps, { a, event, b, isSent: boolean }),
  lemma("a stale leader yields", rankings.staleLeaderYields, { a, b, c }),
  lemma("a quorum commits", rankings.quorumCommits, { call, event, isItself: boolean }),
  lemma("a commit spreads", rankings.commitSpreads, { a, b }),
  lemma("a read is accepted", rankings.readIsAccepted, { call }),
  lemma("a read is never set back", rankings.readIsNeverSetBack, { call, event }),
  lemma("a heartbeat confirms", rankings.heartbeatConfirms, { a, b, c }),
  lemma("forwarding ends", rankings.forwardingEnds, { a, b, c, d }),
  lemma("a campaign is never set back", rankings.campaignIsNeverSetBack, { call, event }),
  lemma("a refusal teaches the term", rankings.refusalTeachesTerm, { a, b, c }),
  lemma("a blocker joins in", rankings.blockerJoinsIn, { a, b }),
  lemma("a vote is won", rankings.voteIsWon, { a, event, b, c }),
];
