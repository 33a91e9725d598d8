/** The real seals, model-checked. Each planted bug must show in the same bounds. */
import { expect, it } from "vitest";
import { check, VERIFIED } from "./check.ts";
import { codeWith, type Edit } from "./code.ts";
import * as rules from "./properties.ts";
import { LARGE, SMALL } from "./scopes.ts";

const SCOPES = { ...SMALL, ...LARGE };
type Name = keyof typeof SCOPES;
const code = await codeWith();

it.each(Object.keys(SCOPES) as Name[])("all holds with %s", async (name) => {
  expect(await check(SCOPES[name], code)).toEqual(VERIFIED);
});

it.each<Name>(["a server that is down", "two failed replays"])(
  "each fair run reaches the goals with %s",
  async (name) => {
    expect(await check(SCOPES[name], code, true)).toEqual(VERIFIED);
  },
);

interface Bug extends Edit {
  readonly what: string;
  readonly scope: Name;
  readonly breaks: string;
}

const bugs: readonly Bug[] = [
  {
    what: "failed replays vote",
    file: "votes.ts",
    from: 'standing !== "unreplayed" &&',
    to: "",
    scope: "a failed replay beside new code",
    breaks: rules.OLD_RESULTS,
  },
  {
    what: "the leader never waits for a majority",
    file: "votes.ts",
    from: "of own ? [own, ...sound] : sound",
    to: "of own ? [own] : []",
    scope: "a wrong leader",
    breaks: rules.RESTS,
  },
  {
    what: "a follower's seal stands without a quorum",
    file: "votes.ts",
    from: "if (isQuorum(configuration, equal))",
    to: "if (!equal.includes(leader))",
    scope: "three different states",
    breaks: rules.SAVES,
  },
  {
    what: "a learner helps to outvote",
    file: "votes.ts",
    from: "if (isQuorum(configuration, equal))",
    to: `if ([...ballots.values()].filter((it) => it.seal?.sum === seal.sum).length > 1)`,
    scope: "a wrong learner",
    breaks: rules.SAVES,
  },
  {
    what: "a leader waits for ever for a server that is down",
    file: "votes.ts",
    from: "isOverdue || voters",
    to: "voters",
    scope: "a server that is down",
    breaks: rules.AGREES,
  },
  {
    what: "a majority that refuses is never heard",
    file: "votes.ts",
    from: "if (shared)",
    to: "if (false)",
    scope: "a wrong leader",
    breaks: rules.RECOVERS,
  },
  {
    what: "a pardon stops the others at once",
    file: "votes.ts",
    from: 'by: "pardon" }',
    to: 'by: "majority" }',
    scope: "a wrong leader",
    breaks: rules.SERVES,
  },
  {
    what: "a late voter gets no further round",
    file: "rounds.ts",
    from: 'return verdict.by === "leader" &&',
    to: "return false &&",
    scope: "a wrong leader",
    breaks: rules.RECOVERS,
  },
  {
    what: "a late learner gets a further round",
    file: "rounds.ts",
    from: " || !this.#voters.includes(peer)",
    to: "",
    scope: "a wrong learner",
    breaks: rules.RESTS,
  },
  {
    what: "a later state passes for the one that was called for",
    file: "seals.ts",
    from: "if (changedAt > at)",
    to: "if (false)",
    scope: "two commands",
    breaks: rules.HEALTHY,
  },
  {
    what: "another text alone is a difference",
    file: "seal.ts",
    from: "if (!mine || !theirs)",
    to: "if (true)",
    scope: "texts that differ alone",
    breaks: rules.HEALTHY,
  },
  {
    what: "a leader without a majority takes no snapshot",
    file: "soundness.ts",
    from: 'if (!binds || by !== "leader")',
    to: "if (true)",
    scope: "three different states",
    breaks: rules.SAVES,
  },
  {
    what: "an earlier leader takes no snapshot",
    file: "soundness.ts",
    from: '"leader" && this.hasLed ?',
    to: '"leader" && false ?',
    scope: "a result that no replay gives",
    breaks: rules.SAVES,
  },
  {
    what: "a leader's word makes another rebuild its state",
    file: "soundness.ts",
    from: 'fault.from === "majority" && this.#kind',
    to: "this.#kind",
    scope: "a result that no replay gives",
    breaks: rules.KEEPS,
  },
  {
    what: "a restart forgets a refusal",
    file: "soundness.ts",
    from: "this.#fault = record.fault;",
    to: "",
    scope: "a restart while one is down",
    breaks: rules.REMEMBERS,
  },
];

it.each(bugs)("the check finds that $what", async (bug) => {
  expect((await check(SCOPES[bug.scope], await codeWith(bug))).broken).toBe(bug.breaks);
});
