/**
 * A bug of two features shows only in a search that has both at work. So each pair of features that
 * meets in a function of the kernel needs a scope that each release exhausts, or a reason.
 */
import { describe, expect, test } from "vitest";
import { type Scope, scopeNamed } from "../../../../../../model-checker/index.ts";
import { kernelSources } from "../../../../../../model-checker/raft/catalog/bugs/load.ts";
import { withBug } from "../../../../../../model-checker/raft/catalog/bugs/patch.ts";
import { IN_RELEASE } from "../selection.ts";
import { meetingsIn, unmatchedWords } from "./source.ts";
import { walksIn } from "./walks.ts";

/** These meet CheckQuorum only where `usesLeases` reads the setting. Their pairs with leases count. */
const ONLY_THROUGH_LEASES = [
  ...["batches", "limits on proposals", "flow control", "broken connections", "late writes"],
  ...["crashes", "the limit on reads", "pair reads"],
].map((it) => `CheckQuorum + ${it}`);

/** Pairs that cannot both be at work in a function in which they meet. */
const EXCLUSIVE = [
  // At an election timeout, only a leader gives up a transfer, and only another server campaigns.
  // Otherwise the two share `startElection`, which a pre-vote calls without the flag of a transfer.
  "PreVote + transfers",
  // A campaign on request never sets that flag either, and a leader refuses to campaign.
  "campaigns on request + transfers",
  // A leader drops a read beyond the limit before it asks whether a pair confirms that read.
  "the limit on reads + pair reads",
];

const sources = kernelSources();
const meetings = meetingsIn(sources);
const edited = (find: string, replace: string) => withBug(sources, { name: "edit", find, replace });

/** The pairs that are at work in `scopes`. The walks end as soon as they have seen all of `wanted`. */
function pairsAtWork(scopes: readonly Scope[], wanted: readonly string[], rounds = 1000) {
  const walks = scopes.map((scope) => walksIn(scope, meetings));
  const seen = new Set<string>();
  for (let round = 0; round < rounds && !wanted.every((it) => seen.has(it)); round++) {
    for (const pair of walks.flatMap((walk) => [...walk()])) seen.add(pair);
  }
  return seen;
}

test("each setting, event, message and field of the state has its place in features.ts", () => {
  expect(unmatchedWords(sources)).toEqual({ withoutFeature: [], notInKernel: [] });
});

test("each pair of features that meets is at work in a released scope, or has a reason", () => {
  const excused = [...ONLY_THROUGH_LEASES, ...EXCLUSIVE];
  const wanted = [...meetings.keys()].filter((it) => !excused.includes(it));
  const seen = pairsAtWork(IN_RELEASE, wanted);
  const missing = wanted.filter((it) => !seen.has(it));
  expect(missing.map((it) => `${it}, in ${meetings.get(it)?.join(", ")}`)).toEqual([]);
  const outdated = excused.filter((it) => seen.has(it) || !meetings.has(it));
  expect(outdated, "these pairs need no reason").toEqual([]);
});

test("the pairs that are excused by leases would not meet if leases needed no CheckQuorum", () => {
  const others = meetingsIn(edited("{ leaseReads, checkQuorum }", "{ leaseReads }"));
  expect(ONLY_THROUGH_LEASES.filter((it) => others.has(it))).toEqual([]);
});

test("a scope does not count for a limit that it sets but never reaches", () => {
  const [scope, pair] = [scopeNamed("server-flow")!, "batches + limits on proposals"];
  const wide = { ...scope, bounds: { ...scope.bounds, uncommitted: 100 } };
  expect(pairsAtWork([scope], [pair], 100)).toContain(pair);
  expect(pairsAtWork([wide], [pair], 100)).not.toContain(pair);
});

describe("after an edit of the kernel, the derivation", () => {
  test.each([
    ["KernelConfig.priority", "interface KernelConfig {", "readonly priority?: number;"],
    ['Event."pause"', "export type Event =", '| { readonly kind: "pause" }'],
    ["State.index", "interface State {", "index: number;"],
    ["InFlight.sentAt", "interface InFlight {", "readonly sentAt: number;"],
    ["Envelope.epoch", "interface Envelope {", "readonly epoch: number;"],
  ])("reports that %s belongs to no feature", (word, place, added) => {
    expect(unmatchedWords(edited(place, `${place}\n  ${added}`)).withoutFeature).toEqual([word]);
  });

  const HANDLER = "export function onCampaign(t: Transition): void {";

  test.each([
    ["the function itself", `${HANDLER} const { pairReads } = t.config;`],
    ["a helper", `const isOn = (t) => t.config.pairReads;\n${HANDLER} isOn(t);`],
  ])("finds a new pair in %s", (_, text) => {
    const pair = "campaigns on request + pair reads";
    expect(meetings.has(pair)).toBe(false);
    expect(meetingsIn(edited(HANDLER, text)).get(pair)).toContain("campaign.ts onCampaign");
  });

  test("refuses an import that it cannot follow", () => {
    const changed = edited(HANDLER, `import * as all from "./lease.ts";\n${HANDLER}`);
    expect(() => meetingsIn(changed)).toThrow("cannot follow the ImportNamespaceSpecifier");
  });
});
