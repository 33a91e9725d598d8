/**
 * Simulated clusters as a property of fast-check, which makes a failing run shorter by its own
 * means.
 *
 *     fc.assert(clusterProperty(machine, { commands: fc.constantFrom("up", "down") }));
 * @module quorate/simulator/fast-check
 */
import * as fc from "fast-check";
import type { StateMachine } from "../state-machine/index.ts";
import { demandNames } from "../state-machine/known-names.ts";
import { SimulationError } from "./failure.ts";
import { type ClusterOptions, COMMON, demandSubject, settingsOf } from "./options.ts";
import {
  CLOCK_JUMPS,
  type ClientOperation,
  checked,
  clientTime,
  type Fault,
  LONGEST_FAULT,
  type Plan,
  planOf,
} from "./plan.ts";
import { runPlan } from "./run.ts";
import { sizeOf } from "./shrink.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export type { ClientOperation, Fault, Plan } from "./plan.ts";

/** A command, or a function that makes it of the client's time in milliseconds. */
export type DrawnCommand = string | ((now: number) => string);

export interface PlanOptions extends ClusterOptions {
  readonly commands: fc.Arbitrary<DrawnCommand>;
}

export interface PropertyOptions<S, R>
  extends PlanOptions,
    Omit<SystemUnderTest<S, R>, "machine"> {}

/** Milliseconds in which a run begins its commands and faults, for each command. */
const PACE = 60;

/** Runs of a cluster as plain data: who sends which command when, and what goes wrong. */
export function clusterPlans(options: PlanOptions): fc.Arbitrary<Plan> {
  demandNames("the plans of clusters", options, COMMON);
  const { commands, replay } = options;
  if (replay !== undefined) return fc.constant(readable(planOf(replay)));
  const { servers, clients, length, faults } = settingsOf(options);
  if (typeof commands?.generate !== "function") {
    const example = 'fc.constantFrom("up", "down")';
    throw new RangeError(`commands: expected an arbitrary of fast-check, such as ${example}`);
  }
  const at = fc.nat(length * PACE);
  const order = fc.record({
    at,
    client: fc.nat(clients - 1),
    command: fc.option(commands, { freq: 3 }),
  });
  const fault = fc.record({
    kind: fc.constantFrom(...faults),
    at,
    lasts: fc.integer({ min: 20, max: LONGEST_FAULT }),
    pick: fc.nat(1000),
  });
  const leap = fc.record({ at, by: fc.constantFrom(...CLOCK_JUMPS) });
  const size = { size: "max" } as const;
  const count = faults.length === 0 ? 0 : Math.ceil((length * PACE) / 200);
  return fc
    .record({
      seed: fc.nat(),
      servers: fc.constant(servers),
      leases: fc.boolean(),
      orders: fc.array(order, { maxLength: length, ...size }),
      faults: fc.array(fault, { maxLength: count, ...size }),
      leaps: fc.array(leap, { maxLength: 3 }),
    })
    .map(({ orders, faults, leaps, ...rest }) => {
      const written = orders.map(({ at, client, command }): ClientOperation => {
        const text = typeof command === "function" ? command(clientTime(leaps, at)) : command;
        return { at, client, command: text === null ? null : checked(text) };
      });
      return readable({ ...rest, orders: byTime(written), faults: byTime(faults) });
    });
}

/**
 * The property that a cluster with this machine works, whatever goes wrong. It checks the same as
 * `simulate`, and throws the same `SimulationError`.
 */
export function clusterProperty<S, R>(
  machine: StateMachine<S, R>,
  options: PropertyOptions<S, R>,
): fc.IPropertyWithHooks<[Plan]> {
  demandNames("clusterProperty", options, COMMON);
  const subject = { ...options, machine };
  demandSubject(subject);
  return fc.property(clusterPlans(options), (plan) => {
    const run = runPlan(subject, plan);
    if (run.finding === null) return;
    const repeat = "fc.assert(clusterProperty(machine, OPTIONS))";
    throw new SimulationError(run.finding, run, plan, [], repeat);
  });
}

function byTime<T extends ClientOperation | Fault>(things: readonly T[]): readonly T[] {
  return things.toSorted((a, b) => a.at - b.at);
}

/** The plan with a short text for reports of fast-check: the error tells the rest. */
function readable(plan: Plan): Plan {
  return Object.defineProperty({ ...plan }, fc.toStringMethod, { value: () => sizeOf(plan) });
}
