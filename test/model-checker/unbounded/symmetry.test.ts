/** Symmetry groups with permutations that are not their own inverse, and false declarations. */
import { expect, it } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { LocalOrbits } from "../../../model-checker/engine/local-orbits.ts";
import { planOf } from "../../../model-checker/engine/plan.ts";
import type { Protocol } from "../../../model-checker/protocol/protocol.ts";
import { renamed } from "../../../model-checker/protocol/symmetry.ts";
import {
  checkProtocolUnbounded,
  verifyProtocolCertificate,
} from "../../../model-checker/protocol-check/index.ts";
import { exploreUnbounded } from "./oracle.ts";

/** The processes that have held a token, in order. */
type Path = readonly string[];
/** The path of the token that a process has had, and whether it has passed it on. */
type Holder = { readonly path: Path; readonly isDone: boolean };
type Pass = { readonly kind: "start" | "pass"; readonly to: string };

/** A token visits up to `length` processes. The history has its longest path. */
function relay(
  symmetry: readonly Path[],
  length: number,
): Protocol<Holder, Path, Pass, Path, Path> {
  const names = symmetry.flat();
  return {
    processes: Object.fromEntries(names.map((name) => [name, { path: [], isDone: false }])),
    symmetry,
    inputs: (name, { path, isDone }) =>
      names
        .filter((to) => !isDone && path.length < length && to !== name && !path.includes(to))
        .map((to) => ({ kind: path.length === 0 ? "start" : "pass", to })),
    step(name, holder, event) {
      if (event.kind === "input") {
        const path = holder.path.length === 0 ? [name] : holder.path;
        return { next: { path, isDone: true }, sent: [{ to: event.input.to, message: path }] };
      }
      const path = [...event.message, name];
      return holder.path.length > 0
        ? { next: holder }
        : { next: { ...holder, path }, seen: [path] };
    },
    restart: (_name, holder) => ({ ...holder, isDone: holder.path.length > 0 }),
    history: { initial: [], after: (it, path) => (path.length > it.length ? path : it) },
    always: {
      own: { over: "process", holds: ({ path }, name) => (path.at(-1) ?? name) === name },
      simple: { over: "history", holds: (path) => new Set(path).size === path.length },
    },
    sometimes: { whole: { over: "history", holds: (path) => path.length === length } },
  };
}

const BY_LENGTH = {
  phaseOf: ({ path, isDone }: Holder) => [path.length, isDone],
  isTracked: () => true,
};

it.each([
  ["abc", 3, 1, {}],
  ["abcd", 4, 1, { partitioning: BY_LENGTH }],
  ["abcde", 3, 0, { partitioning: BY_LENGTH }],
  ["abc xy", 3, 1, { partitioning: BY_LENGTH }],
])("the verifier accepts the invariant for the sets %s", async (sets, length, crashes, options) => {
  const symmetry = sets.split(" ").map((set) => [...set]);
  const [protocol, bounds] = [relay(symmetry, length), { inputs: { start: 1 }, crashes }];
  const result = await checkProtocolUnbounded(protocol, bounds, { ...options, maxStates: 1000 });
  expect([result.verdict, result.unreached]).toEqual(["verified", []]);
  const { reason } = await verifyProtocolCertificate(protocol, bounds, result.certificate!);
  expect(reason).toBe(null);
});

it.each([
  [1, "exhausted", "verified"],
  [2, "violated", "violated"],
])("agrees with the reference search after %i passes", async (pass, expected, verdict) => {
  const short = { over: "history", holds: (path: Path) => path.length < 4 } as const;
  const protocol: ReturnType<typeof relay> = { ...relay([[..."abcd"]], 4), always: { short } };
  const bounds = { inputs: { start: 1, pass } };
  expect(exploreUnbounded(protocol as never, bounds, 5000).verdict).toBe(expected);
  const result = await checkProtocolUnbounded(protocol, bounds, { maxStates: 1000 });
  expect(result.verdict).toBe(verdict);
});

it("a local state is the image of its representative, however it was met", () => {
  const protocol = relay([[..."abc"], [..."xy"]], 3) as unknown as AnyProtocol;
  const { transitions, group } = planOf(protocol, {}, {});
  const { processes } = transitions;
  const orbits = new LocalOrbits(transitions, group);
  const names = Object.keys(protocol.processes);
  const pairs = names.flatMap((one) => names.map((two) => [one, two]));
  const representatives = new Set<number>();
  for (const [at, path] of pairs.toReversed().entries()) {
    const state = processes.intern({ name: path[1]!, process: { path, isDone: false } });
    for (const id of [state, processes.image(state, (5 * at) % group.length)]) {
      const { representative, r, inverse } = orbits.of(id);
      const [from, to] = [representative, id].map((it) => processes.valueOf(it));
      expect([renamed(from, group[r]!.names), renamed(to, group[inverse]!.names)]).toEqual([
        to,
        from,
      ]);
      representatives.add(representative);
    }
  }
  // Twice the same name or two names of one set, for either set, and two orders across the sets.
  expect(representatives.size).toBe(6);
});

/** Each process counts to `last`, once. Only `odd` then fails. */
const counting = (names: Path, odd: string, last: number): Protocol<number, never> => ({
  processes: Object.fromEntries(names.map((name) => [name, 0])),
  symmetry: [names],
  inputs: (_name, count) => (count >= 0 && count <= last ? ["up"] : []),
  step: (name, count) => ({ next: name === odd && count === last ? -1 : count + 1 }),
  always: { natural: { over: "process", holds: (count) => count >= 0 } },
});

it.each([
  ["abcd", 0],
  ["abcde", 90],
])("gives up the symmetry set %s if any one process differs at %i", async (set, last) => {
  const partitioning = { phaseOf: () => 0, isTracked: () => false };
  for (const odd of set) {
    // The invariant holds, so only the closure can notice the process that differs.
    const always = { small: { over: "process", holds: (count: number) => count < 99 } } as const;
    const protocol = { ...counting([...set], odd, last), always, view: () => 0 };
    const { notes } = await checkProtocolUnbounded(protocol, {}, { partitioning });
    expect(notes).toEqual([expect.stringMatching(/^Symmetry is off.*are interchangeable, but/)]);
  }
});

it.each([..."abcd"])(
  "finds the violation of %s, although it is declared symmetric",
  async (odd) => {
    const { violation } = await checkProtocolUnbounded(counting([..."abcd"], odd, 1));
    expect(violation?.steps.at(-1)?.state.processes[odd]).toBe(-1);
  },
);
