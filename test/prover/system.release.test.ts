/** The proof of what clients are told rests on no contradiction, and passes no planted fault. */
import { afterAll, describe, expect, it } from "vitest";
import { CHAIN } from "../../prover/chain.ts";
import { close, edited, real } from "./chain.ts";
import { pathsOf } from "./dead-paths.ts";

afterAll(close);

const PROOF = "spec/proof/system";
const OBLIGATIONS = CHAIN.map(({ title }) => title).filter((title) =>
  /^(clients|sessions: (withSessions|server\.session)): (lemma|the (first|event|silent|prop))/.test(
    title,
  ),
);

/** The paths that are meant to be impossible. */
const DEAD: Record<string, string[]> = {
  // These lemmas ask about the step as a whole, and so name the effect at position -1.
  "clients: lemma stepSuitsHost": ["knowContract"],
  "clients: lemma stepCreatesOnlyRequestedEntries": ["knowContract"],
  // Two proofs by contradiction: of a reported entry that is not committed, and of a false message.
  "clients: the event call": ["enter knowReport recall"],
  "clients: the event send": ["send"],
  // The code throws if `maxSessions` is below 1, and the statement passes no such number.
  "sessions: withSessions: the first world": ["firstWorld around withSessions"],
  "sessions: withSessions: the event apply": ["around withSessions"],
  "sessions: withSessions: the event restore": ["around withSessions"],
};

const ofKinds = (value: string, kinds: string) =>
  kinds.split(/\s+/).map((kind) => `${value}.kind === "${kind}"`);

const ANSWERS = "applied readable done rejected displaced unknown";

/**
 * A formula may rule out a case for which the proof has no path. So each of these `situations` gets
 * one, directly after a text of the proof.
 */
const SITUATIONS = [
  {
    title: "the event call",
    file: "events.ts",
    after: "const found = positionIn(it, probe);",
    situations: [
      ...ofKinds("input", "event hint written tick flush installed serve-reads"),
      ...ofKinds("input", "abandon abandon-reads"),
      ...ofKinds("found >= 0 && input", "propose read propose-configuration transfer-leadership"),
      'input.kind === "applied" && input.entries.length > 1',
    ],
  },
  {
    title: "the silent step step",
    file: "silent-steps.ts",
    after: "unfold(AppendsAsAsked, config, state, event);",
    situations: [
      ...ofKinds("isPassedOn(call, steps) && event", "message read propose"),
      ...ofKinds(
        "!isPassedOn(call, steps) && event",
        `election-timeout heartbeat-timeout minimum-election-timeout lease-timeout campaign
        persisted read`,
      ),
      ...["isRejected(config, state, event)", "!isRejected(config, state, event)"].flatMap((it) =>
        ofKinds(
          `${it} && isOwn(world, id, probe.ticket) && event`,
          "propose propose-batch propose-configuration transfer-leadership",
        ),
      ),
      ...ofKinds("life.count > old.count && life.effect(old.count)", "persist send apply"),
      "steps > 0 && world.system.time.hadLeases && world.system.time.areRulesKept",
    ],
  },
  {
    title: "the silent step exit",
    file: "silent-steps.ts",
    after: "const { kind, index, name } = ghost.fate(ticket);",
    situations: [
      ...ofKinds("answer", ANSWERS),
      ...ofKinds(
        'answer.kind === "done" && world.system.request(ticket).input',
        "propose-configuration transfer-leadership",
      ),
      "isLater && future.lastCommitted > model.lastCommitted",
    ],
  },
  {
    title: "the silent step exit",
    file: "silent-steps.ts",
    after: "const { part, position } = probe;",
    situations: [
      ...ofKinds(
        'part === "action" && within(position, result.actions) && at(result.actions, position)',
        "persist send send-snapshot apply install-snapshot",
      ),
      'part === "books" && probe.id === id && isPossible(world, id, probe) && steps > 1',
      "passed > done",
    ],
  },
  {
    title: "the properties",
    file: "properties.ts",
    after: "byProperties(world.ghost.inner, id, config, state);",
    situations: [
      ...ofKinds("world.system.outcome(ticket)", ANSWERS),
      "index > 0 && index <= world.system.committed && ticket >= 0" +
        " && witness(world.system, world.ghost).ticket(index) === ticket",
      "world.system.wasFed(action) && isForMachine(action)",
      "server.isUp && world.system.wasIn(config, state)",
    ],
  },
];

describe("the facts do not contradict each other", () => {
  it("there are obligations of all three statements", () => {
    const statements = OBLIGATIONS.map((title) => title.replace(/: (lemma|the) .*/, ""));
    expect(new Set(statements).size).toBe(3);
  });

  it.each(OBLIGATIONS)("on a path of %s", async (title) => {
    const dead = (await pathsOf(title, real)).filter(({ isDead }) => isDead);
    expect(dead.map(({ calls }) => calls)).toEqual(DEAD[title] ?? []);
  });

  it.each(SITUATIONS)("in $title, after `$after`", async (scene) => {
    expect(await impossibleIn(scene)).toEqual([]);
  });

  it("unless the contract of host/ forbids an answer", async () => {
    const [file = ""] = [...real.keys()].filter((it) => it.endsWith("/answer-rules.ts"));
    // Another clause demands the opposite.
    const confirmed = "isConfirmed(life, books, it.index)";
    const sources = edited(file, confirmed, `${confirmed} && input.appliedIndex < it.index`);
    expect(await impossibleIn(SITUATIONS[2]!, sources)).toEqual(['answer.kind === "readable"']);
  });
});

async function impossibleIn(
  { title, file, after, situations }: (typeof SITUATIONS)[number],
  sources = real,
) {
  const branches = situations.map((it, at) => `if (${it}) have(() => ({ situation${at}: true }));`);
  const path = `${PROOF}/${file}`;
  const text = edited(path, after, after + branches.join("")).get(path)!;
  const paths = await pathsOf(`clients: ${title}`, new Map(sources).set(path, text));
  const labels = paths.flatMap(({ isDead, labels }) => (isDead ? [] : labels));
  return situations.filter((_, at) => !labels.some((it) => it.endsWith(`situation${at}`)));
}
