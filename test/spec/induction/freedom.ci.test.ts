/**
 * Random runs miss a statement that forbids only rare runs. So the solver shows, for every cluster
 * and all arguments, that each event is allowed whenever the manual says so, and forgets nothing.
 */
import { afterAll, expect, it } from "vitest";
import { inductionCases } from "../../../prover/chain.ts";
import { CLUSTER_STATEMENT } from "../../../prover/induction/cluster.ts";
import { OF_EVENTS } from "../../../prover/induction/signature.ts";
import type { Sources } from "../../../prover/interpreter/syntax.ts";
import { close, edited, prover, real } from "../../prover/chain.ts";

afterAll(close);

const { file: STATEMENT, proof: PROOF } = CLUSTER_STATEMENT;

/** For each event of the server `id` in the cluster `c`: its further parameters, and its guard. */
const ALLOWED: Record<keyof typeof OF_EVENTS, [parameters: string, guard: string]> = {
  start: ["config", "!c.isUp(id) && config.id === id && canRecover(config, c.disk(id))"],
  step: [
    "e, k",
    `c.isUp(id) && (e.kind !== "message" || c.wasSent(e.message)) &&
      (e.kind !== "persisted" || (k >= 0 && k <= c.lastDurable(id) && reports(e, c.turn(id, k))))`,
  ],
  write: ["", "c.lastDurable(id) < c.lastTurn(id)"],
  send: [
    "k, p",
    "k >= 0 && k <= c.lastTurn(id) && mayLeave(c.turn(id, k).effects[p], k <= c.lastDurable(id))",
  ],
  feed: [
    "",
    `c.isUp(id) && (c.machine(id).turn < c.lastTurn(id) || (c.machine(id).turn === c.lastTurn(id) &&
      c.turn(id, c.lastTurn(id)).effects[c.machine(id).position] !== undefined))`,
  ],
  tick: ["time", "time >= c.clocks.now(id)"],
  crash: ["", "true"],
};

/** What the event must bring about in the next cluster `n`, so that later events are allowed. */
const BRINGS: Record<string, string> = {
  start: `n.lastTurn(id) === c.lastDurable(id) + 1 &&
    isLast(n, id, config, recover(config, c.disk(id)))`,
  step: `n.lastTurn(id) === c.lastTurn(id) + 1 &&
    isLast(n, id, last(c, id).config, step(last(c, id).config, last(c, id).state, e))`,
  write: "n.lastDurable(id) === c.lastDurable(id) + 1",
  send: "n.wasSent(c.turn(id, k).effects[p].message)",
  crash: "!n.isUp(id)",
};

const WORDS = `
  import { recover, step } from "../../../kernel/index.ts";
  import { EVENTS } from "../../statement/cluster.ts";
  import { canRecover, isSame } from "../../statement/primitives.ts";
  import { any, have } from "../tactics.ts";
  export const GHOST = {}, PROBE = {};
  const CHANGED_BY =
    { isUp: ["start", "crash"], lastTurn: ["start", "step"], lastDurable: ["write"] };
  const last = (c, id) => c.turn(id, c.lastTurn(id));
  const isLast = (c, id, config, { state, effects }) => c.isUp(id) && c.wasIn(config, state) &&
    isSame(last(c, id).state, state) && last(c, id).effects.length === effects.length;
  const reports = (e, { effects: [write] }) => write?.kind === "persist" &&
    ["currentTerm", "lastIndex", "lastTerm"].every((key) => write[key] === e[key]);
  const mayLeave = (it, isDurable) => it?.kind === "send-snapshot" ||
    (it?.kind === "send" && (isDurable || it.early || it.message.kind === "heartbeat-response"));`;

/** The rule gives `concludes` an arbitrary cluster. The claims take the place of the properties. */
async function outcomeOf(event: keyof typeof OF_EVENTS, statement: Sources) {
  const [parameters, guard] = ALLOWED[event];
  const values = OF_EVENTS[event].split(" ").map((kind) => `any("${kind}")`);
  const proof = `${WORDS}
    export function concludes(c, _ghost, _hypothesis, other, oldConfig, oldState) {
      const [id, ${parameters}] = [${values}];
      const [message, n] = [any("Message"), EVENTS.${event}(c, id, ${parameters})];
      have(() => ({ allows: (n !== null) === (${guard}) }));
      if (n !== null) have(() => ({
        brings: ${BRINGS[event] ?? "true"},
        keepsMessages: !c.wasSent(message) || n.wasSent(message),
        keepsStates: !c.wasIn(oldConfig, oldState) || n.wasIn(oldConfig, oldState),
        keepsTheRest: Object.entries(CHANGED_BY).every(([field, events]) =>
          (other === id && events.includes("${event}")) || n[field](other) === c[field](other)),
      }));
    }`;
  const text = statement.get(STATEMENT)!.replace("export function properties", "function unused");
  const sources = new Map(statement)
    .set(STATEMENT, `${text} export const properties = (a, b, c, d) => ({});`)
    .set(PROOF, proof);
  const { decide } = inductionCases("induction", CLUSTER_STATEMENT).at(-1)!;
  const { verdict, open, refusal } = await decide({ ...prover, sources, pins: {} });
  return refusal?.reason ?? open[0] ?? verdict;
}

it.each(Object.keys(OF_EVENTS))("the event %s has exactly the manual's guard", async (event) => {
  expect(await outcomeOf(event as never, real)).toBe("proved");
});

it.each([
  [
    "a restart that loses the write of a snapshot",
    "start",
    "config.id !== id",
    "writeOf(cluster.turn(id, cluster.lastTurn(id)))?.snapshot || config.id !== id",
    "allows",
  ],
  [
    "a step in one rare term",
    "step",
    "!mayArrive(",
    "cluster.disk(id).currentTerm === 7777 || !mayArrive(",
    "allows",
  ],
  [
    "the arrival of a very old message",
    "send",
    "|| cluster.wasSent(it)",
    "|| (cluster.wasSent(it) && it.term > message.term - 100)",
    "keepsMessages",
  ],
] as const)("a statement fails if it forbids %s", async (_, event, find, replace, clause) => {
  expect(await outcomeOf(event, edited(STATEMENT, find, replace))).toContain(clause);
});
