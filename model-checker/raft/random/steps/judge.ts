/** Judges one step of one server: by the rules of `spec/`, and as a step of `tla/Raft.tla`. */
import { type Durable, lastIndex, type PersistEffect } from "../../../../kernel/index.ts";
import {
  type Always,
  always,
  entriesOf,
  type Reason,
  spanOf,
  witnessOf,
} from "../../../../spec/index.ts";
import { LARGEST } from "../../../../tla-checker/syntax/literals.ts";
import { isEqual } from "../../../search/canonical.ts";
import { CONFORMANCE, type Conformance, nonconformanceLines } from "../../conformance/contract.ts";
import {
  conformanceOf,
  type Settings,
  type Specification,
} from "../../conformance/specification.ts";
import type { Process } from "../../model/process.ts";
import { diskAfter, type HostStep } from "./host.ts";
import { NAMES } from "./setup.ts";

/** A rule that a step breaks, and how. */
export interface Finding {
  readonly property: string;
  readonly explanation: string;
}

const ofSteps = always.filter((it) => it.over === "step");
const ofServers = always.filter((it) => it.over === "server");

/** Rules read a log with the package's own functions, so a kernel must keep its structure. */
export function ofReadableLog({ after }: HostStep, judge: () => Finding | null): Finding | null {
  try {
    return judge();
  } catch (error) {
    try {
      if (after.kind === "up") entriesOf(after.state.log);
    } catch {
      return { property: "A Log Can Be Read", explanation: `Reading it throws ${error}` };
    }
    throw error;
  }
}

/** The first rule of `spec/` on one step or one server that `step` breaks, or null. */
export function brokenRule({ config, after, call }: HostStep): Finding | null {
  if (after.kind === "down") return null;
  const finding = ({ name }: Always, reason: Reason | null): Finding => ({
    property: name,
    explanation: reason === null ? "" : witnessOf(reason, [[after.id]], []).sentence,
  });
  const ofStep = call && ofSteps.find((it) => !it.holds(call));
  if (ofStep) return finding(ofStep, ofStep.why(call));
  const view = { ...after, config };
  const ofServer = ofServers.find((it) => !it.holds(view));
  return ofServer === undefined ? null : finding(ofServer, ofServer.why(view));
}

/** Whether `durableAfter` gives what a write says, and `recover` begins with what is stored. */
export function storageFinding({ event, before, after }: HostStep): Finding | null {
  if (after.kind === "down") return null;
  if (event.kind === "flush" && before.kind === "up") {
    const expected = diskAfter(before.durable, before.stream[0] as PersistEffect);
    return differing("A Disk Holds What Was Written", after.durable, expected);
  }
  if (before.kind === "up") return null;
  const { base: snapshot, entries } = spanOf(after.state);
  const held = { ...after.state, snapshot, entries };
  return differing("A Server Starts With What It Stored", held, before.durable);
}

function differing(property: string, found: Durable, expected: Durable): Finding | null {
  const fields = ["currentTerm", "votedFor", "leasePromise", "snapshot", "entries"] as const;
  const field = fields.find((it) => !isEqual(found[it], expected[it]));
  return field === undefined ? null : { property, explanation: `They differ in ${field}.` };
}

/** For a step whose input is invalid: the kernel must change nothing, and say why. */
export function refusalFinding({ call }: HostStep): Finding | null {
  const [first, ...more] = call?.effects ?? [];
  const isRefusal = (first?.kind === "reject" || first?.kind === "ignored") && more.length === 0;
  if (isRefusal && isEqual(call?.after, call?.before)) return null;
  const explanation = "The server does more than to reject or ignore it.";
  return { property: "Invalid Input Is Refused", explanation };
}

/** Whether TLA+ can hold the terms and indexes of `process`, and of its next step. */
function fitsIntoTla(process: Process): boolean {
  const { currentTerm, snapshot, entries } = process.durable;
  const inMemory =
    process.kind === "up" ? [process.state.currentTerm, lastIndex(process.state.log)] : [];
  return Math.max(currentTerm, snapshot.lastIndex + entries.length, ...inMemory) < LARGEST / 2;
}

/** Compares steps with `tla/Raft.tla`, each under the settings of its own server. */
export class StepConformance {
  /** The steps that were compared. The others have numbers that TLA+ cannot hold. */
  compared = 0;
  readonly #specification: Specification;
  readonly #bySettings = new Map<string, Conformance>();

  constructor(specification: Specification) {
    this.#specification = specification;
  }

  findingOf(step: HostStep, overtakes: boolean): Finding | null {
    if (!fitsIntoTla(step.before) || !fitsIntoTla(step.after)) return null;
    const { preVote, checkQuorum, leaseReads, pairReads = false } = step.config;
    // The specification gets exactly the settings that are in the key.
    const settings: Required<Settings> = { preVote, checkQuorum, leaseReads, pairReads };
    const key = JSON.stringify([settings, overtakes]);
    // No action but `Init` reads the first configuration.
    const founding = { voters: NAMES, outgoingVoters: [], learners: [] };
    const conformance =
      this.#bySettings.get(key) ??
      conformanceOf(this.#specification, NAMES, founding, settings, overtakes);
    this.#bySettings.set(key, conformance);
    this.compared += 1;
    const violation = conformance.check(step);
    if (violation === null) return null;
    return { property: CONFORMANCE, explanation: nonconformanceLines(violation).join("\n") };
  }
}
