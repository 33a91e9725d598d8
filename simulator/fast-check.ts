/**
 * Simulated clusters as properties of fast-check: `clusterProperty` tests a state machine, and
 * `applicationProperty` the code around the servers.
 *
 *     await fc.assert(clusterProperty(machine, { commands: fc.constantFrom("up", "down") }));
 * @module quorate/simulator/fast-check
 */
import { hash } from "node:crypto";
import * as fc from "fast-check";
import { numbersOfRuns } from "../lib/tables/xorshift.ts";
import { unlessThrows } from "../shell/base/error-message.ts";
import type {
  AppliedCommand,
  CommandForm,
  ProposedCommand,
} from "../state-machine/command-forms.ts";
import type {
  BytesMachineOptions,
  CommandSchema,
  JsonLike,
  TextMachineOptions,
  TypedMachineOptions,
} from "../state-machine/index.ts";
import { assertKnownOptions } from "../state-machine/known-options.ts";
import { CLUSTER_SITUATIONS, CoverageCounter, type Covered, withFaultNames } from "./coverage.ts";
import type { DatabaseMachine } from "./database-machine.ts";
import { type Finished, noState, runDraft } from "./drafts.ts";
import {
  type Drawn,
  drawnBy,
  type ShrinkableOperation,
  ShrunkBy,
  shrinkValues,
} from "./drawn-values.ts";
import { systemOf, type Translation } from "./encoded-commands.ts";
import { SimulationError } from "./failure.ts";
import { Gaps } from "./gaps.ts";
import { drawIncidents } from "./incidents.ts";
import {
  assertSimulatable,
  type ClusterOptions,
  COMMON,
  type DepthOptions,
  serverSettingsOf,
} from "./options.ts";
import {
  allFaults,
  assertRepeated,
  CLOCK_JUMPS,
  type ClientOperation,
  clientTime,
  type Deployment,
  type DraftOperation,
  type Fault,
  LONGEST_FAULT,
  notesOnToken,
  type Plan,
  planOf,
  textsOf,
  tokenOf,
} from "./plan.ts";
import { shrink, sizeOf } from "./shrink.ts";
import { noteOnShrinking, notesOnRepeat, shrunkRun } from "./shrunk-run.ts";
import type { AnyMachine } from "./signatures.ts";
import type { TypedSimulateOptions } from "./simulate.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export type { Remote, SimulatedCluster } from "./application/api.ts";
export {
  type ApplicationFaultKind,
  type ApplicationOptions,
  applicationFaultKinds,
} from "./application/plan.ts";
export { type ApplicationProperty, applicationProperty } from "./application/property.ts";
export type { Coverage, Covered } from "./coverage.ts";
export type { ClientOperation, Deployment, Fault, Plan } from "./plan.ts";

/** A command, or a function that makes it of the client's time in milliseconds. */
export type DrawnCommand = string | ((now: number) => string);

/** A command, or a function that makes it. `state` is a recent state of the cluster. */
type CommandOrMaker<C, S> = C | ((now: number, state: NoInfer<S>) => C);

export interface PlanOptions extends ClusterOptions, DepthOptions {
  readonly commands: fc.Arbitrary<DrawnCommand>;
  /** If it is given, plans also upgrade servers and roll them back. */
  readonly upgradeFrom?: SystemUnderTest<unknown, unknown>["upgradeFrom"];
}

export interface PropertyOptions<S, R>
  extends Omit<PlanOptions, "commands">,
    Omit<SystemUnderTest<S, R>, "machine" | "upgradeFrom" | "onState"> {
  readonly commands: fc.Arbitrary<CommandOrMaker<string, S>>;
}

/** The options for a machine that is proposed commands `I`, and applies them as `O`. */
export interface TypedPropertyOptions<S, R, I, O = I>
  extends Omit<TypedSimulateOptions<S, R, I, O>, "commands" | "seed" | "runs"> {
  readonly commands: fc.Arbitrary<CommandOrMaker<NoInfer<I>, S>>;
}

/** Versions 4 and 5 of fast-check have different names for this type. */
type ClusterProperty = ReturnType<typeof fc.property<[Plan]>> & Covered;

/** Milliseconds in which a run begins its commands and faults, for each command. */
const PACE = 60;

/** Runs of a cluster as plain data: the client operations and the faults. */
export function clusterPlans(options: PlanOptions): fc.Arbitrary<Plan> {
  // Plans check nothing, so they would ignore these two.
  const { invariant: _invariant, model: _model, ...known } = COMMON;
  assertKnownOptions("the plans of clusters", options, known);
  const state = noState("only `clusterProperty` has a state to give to a function");
  return plansOf(options, (start, command: CommandOrMaker<string, never>, now) => {
    return { ...start, ...textsOf(typeof command === "function" ? command(now, state) : command) };
  });
}

/** When an operation begins, and at which client. */
type Start = Omit<ClientOperation, "command">;

function plansOf<C>(
  options: Omit<PlanOptions, "commands"> & { readonly commands: fc.Arbitrary<C> },
  operationOf: (start: Start, command: C, now: number) => ClientOperation,
): fc.Arbitrary<Plan> {
  const { commands, replay } = options;
  if (replay !== undefined) return fc.constant(readable(planOf(replay)));
  const { servers, clients, length, faults, incidents, wholeServers } = serverSettingsOf(options);
  if (typeof commands?.generate !== "function") {
    const example = 'fc.constantFrom("up", "down")';
    throw new RangeError(`commands: expected an arbitrary of fast-check, such as ${example}`);
  }
  const at = fc.nat(length * PACE);
  const operation = fc.record({
    at,
    client: fc.nat(clients - 1),
    command: fc.option(commands, { freq: 3 }),
  });
  const fault = fc.record({
    kind: fc.constantFrom(...(faults.length > 0 ? faults : allFaults)),
    at,
    lasts: fc.integer({ min: 20, max: LONGEST_FAULT }),
    pick: fc.nat(1000),
  });
  const jump = fc.record({ at, by: fc.constantFrom(...CLOCK_JUMPS) });
  const size = { size: "max" } as const;
  const count = faults.length === 0 ? 0 : Math.ceil((length * PACE) / 200);
  const plans = fc
    .record({
      seed: fc.nat(),
      servers: fc.constant(servers),
      leases: fc.boolean(),
      orders: fc.array(operation, { maxLength: length, ...size }),
      faults: fc.array(fault, { maxLength: count, ...size }),
      jumps: fc.array(jump, { maxLength: 3 }),
    })
    .map(({ orders: operations, faults, jumps, ...rest }) => {
      const written = operations.map(({ command, ...start }) =>
        command === null
          ? { ...start, command: null }
          : operationOf(start, command, clientTime(jumps, start.at)),
      );
      const plan = { ...rest, orders: byTime(written), faults: byTime(faults) };
      // A seed shrinks towards bare drivers, whose runs are shorter.
      if ((plan.seed % 1000) / 1000 < 1 - wholeServers) return readable(plan);
      return readable({ ...plan, incidents: drawIncidents(incidents, length * PACE, plan.seed) });
    });
  return options.upgradeFrom === undefined ? plans : withDeployments(plans, at, servers);
}

function draftOf(
  start: Start,
  drawn: Drawn<unknown>,
  now: number,
  translation: Translation,
): DraftOperation & ShrinkableOperation {
  const { textOf, viewOf } = translation;
  const { value } = drawn;
  function* smaller(): Generator<ShrinkableOperation> {
    for (const it of drawn.smaller()) yield draftOf(start, it, now, translation);
  }
  if (typeof value !== "function") return { ...start, ...textsOf(textOf(value)), smaller };
  const draw = (state: unknown) => textsOf(textOf(value(now, viewOf(state))));
  return { ...start, command: null, draw, smaller };
}

function withDeployments(
  plans: fc.Arbitrary<Plan>,
  at: fc.Arbitrary<number>,
  servers: number,
): fc.Arbitrary<Plan> {
  // Most are upgrades, so that the new version comes into force while clients still work.
  const kind = fc.constantFrom<Deployment["kind"]>("upgrade", "upgrade", "upgrade", "rollback");
  const deployment = fc.record({ at, server: fc.nat(servers), kind });
  return fc
    .tuple(plans, fc.array(deployment, { maxLength: 6 * servers, size: "max" }))
    .map(([plan, deployments]) => readable({ ...plan, deployments: byTime(deployments) }));
}

/** The property for a machine of bytes. */
export function clusterProperty<S, R>(
  machine: BytesMachineOptions<S, R> | (DatabaseMachine<S> & { readonly command: "bytes" }),
  options: TypedPropertyOptions<S, R, Uint8Array>,
): ClusterProperty;
/** The property for a machine with typed commands. */
export function clusterProperty<S, R, I, O extends JsonLike<O>>(
  machine:
    | TypedMachineOptions<S, R, I, O>
    | (DatabaseMachine<S> & { readonly command: CommandSchema<I, O> }),
  options: TypedPropertyOptions<S, R, I, O>,
): ClusterProperty;
/**
 * The property that a cluster with this machine works, whatever goes wrong. It checks the same as
 * `simulate`, and throws the same `SimulationError`.
 * @example
 * ```ts
 * import * as fc from "fast-check";
 * import { clusterProperty } from "quorate/simulator/fast-check";
 *
 * const apply = (sum: number, add: string) => ({ state: sum + Number(add), response: null });
 * const machine = { initial: 0, apply };
 * const commands = fc.nat(9).map(String);
 * const property = clusterProperty(machine, { commands, invariant: (sum) => sum >= 0 });
 * await fc.assert(property, { numRuns: 10 });
 * ```
 */
export function clusterProperty<S, R>(
  machine: TextMachineOptions<S, R> | DatabaseMachine<S>,
  options: PropertyOptions<S, R>,
): ClusterProperty;
/** Accepts nothing new: it makes TypeScript report a wrong command at that command. */
export function clusterProperty<S, R, K extends CommandForm = undefined>(
  machine: AnyMachine<S, R, K>,
  options: TypedPropertyOptions<S, R, ProposedCommand<K>, AppliedCommand<K>>,
): ClusterProperty;
export function clusterProperty(
  machine: object,
  given: ClusterOptions & { readonly commands: fc.Arbitrary<unknown> },
): ClusterProperty {
  assertKnownOptions("clusterProperty", given, COMMON);
  const { system, ...translation } = systemOf(machine, given);
  assertSimulatable(system);
  // What is no arbitrary stays, to be refused later.
  const isArbitrary = typeof given.commands?.generate === "function";
  const commands = isArbitrary ? drawnBy(given.commands) : (given.commands as never);
  const options: Omit<PlanOptions, "commands"> = given;
  const drafts = plansOf({ ...options, commands }, (...it) => draftOf(...it, translation));
  return propertyOf(system, new Gaps(system, translation.fitsOldSchema), drafts, options);
}

/**
 * fast-check would try thousands of smaller runs, and each that passes costs a whole cluster. So it
 * is offered only one: the result of the shrinker of `simulate`.
 */
function propertyOf<S, R>(
  system: SystemUnderTest<S, R>,
  gaps: Gaps<S, R>,
  drafts: fc.Arbitrary<Plan>,
  options: Omit<PlanOptions, "commands">,
): ClusterProperty {
  const isReplay = options.replay !== undefined;
  const wanted = isReplay ? [] : [...faultsOf(options), ...CLUSTER_SITUATIONS];
  const counter = new CoverageCounter();
  /** For each shrunk draft, the first that failed. */
  const origins = new WeakMap<Plan, Plan>();
  /** A function with a counter would not make the commands of a failed draft again. */
  const failures = new WeakMap<Plan, Finished>();
  /** The run of `draft`, or one that has failed of those that a gap has called for. */
  const attempt = (draft: Plan): Finished => {
    const own = gaps.run(draft);
    counter.count(withFaultNames(own.run, own.plan));
    if (own.run.finding !== null || isReplay) return own;
    const another = (run: number): Plan =>
      drafts.generate(new fc.Random(numbersOfRuns(draft.seed + run)()), undefined).value;
    return gaps.close(another) ?? own;
  };
  const shrinks = (draft: Plan): readonly Plan[] => {
    if (isReplay || origins.has(draft)) return [];
    // With a `path`, fast-check shrinks a draft that it has not run.
    const first = failures.get(draft) ?? unlessThrows(() => attempt(draft));
    if (!first?.run.finding || notesOnRepeat(system, first).length > 0) return [];
    const last = shrunkRun(system, first, (it, fails) => shrinkValues(shrink(it, fails), fails));
    const shrunk = readable(last.plan);
    origins.set(shrunk, first.plan);
    return [shrunk];
  };
  const property = fc.property(new ShrunkBy(drafts, shrinks), (draft) => {
    const first = origins.get(draft);
    const finished = first ? runDraft(system, draft) : attempt(draft);
    const { run, plan } = finished;
    const { finding } = run;
    if (finding === null) return assertRepeated(options.replay);
    failures.set(draft, finished);
    const notes = first ? [noteOnShrinking(plan, first)] : notesOnRepeat(system, finished);
    const repeat = "await fc.assert(clusterProperty(machine, OPTIONS))";
    throw new SimulationError(
      finding,
      run,
      plan,
      [...notes, ...notesOnToken(options.replay)],
      repeat,
    );
  });
  return Object.assign(property, { coverage: () => counter.coverageOf(wanted) });
}

/** The faults that the runs may have. */
function faultsOf(options: ClusterOptions & DepthOptions): readonly string[] {
  const { faults, incidents, wholeServers } = serverSettingsOf(options);
  return [...faults, ...(wholeServers > 0 ? incidents : [])];
}

function byTime<T extends ClientOperation | Fault | Deployment>(
  things: readonly T[],
): readonly T[] {
  return things.toSorted((a, b) => a.at - b.at);
}

/**
 * The plan with a short text for reports of fast-check: the error tells the rest. fast-check can
 * skip a value whose text it has seen, so the text has a hash.
 */
function readable(plan: Plan): Plan {
  const value = (): string => `${sizeOf(plan)} (${hash("sha1", tokenOf(plan)).slice(0, 8)})`;
  return Object.defineProperty({ ...plan }, fc.toStringMethod, { value });
}
