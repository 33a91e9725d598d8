/** Refuses a changed kernel that has exports, or reads fields of inputs, which no case covers. */
import type * as kernel from "../../kernel/index.ts";
import type { ContractCall } from "../../spec/properties/calls.ts";
import type { Program } from "../interpreter/program.ts";
import type { Shape } from "../symbolic/shapes.ts";
import { ABSENT, Arr, Rec, refuse, SEALED, Union, type Value } from "../symbolic/values.ts";

type Exports = {
  readonly [Name in keyof typeof kernel]: Name extends ContractCall["name"] ? "case" : "query";
};

/**
 * An export is either proved by a `case`, or is a `query`: a constant or a function that returns no
 * state, effect, setting or disk.
 */
const EXPORTS: Exports = {
  step: "case",
  recover: "case",
  durableAfter: "case",
  initialDurable: "case",
  transferOf: "case",
  kernelConfig: "case",
  noConfiguration: "case",
  InvariantError: "query",
  KERNEL_REVISION: "query",
  appendEntries: "query",
  baseIndex: "query",
  compactTo: "query",
  configurationAt: "query",
  configurationOf: "query",
  entriesBetween: "query",
  hasEntry: "query",
  isJoint: "query",
  isLogUpToDate: "query",
  isMember: "query",
  isQuorum: "query",
  isVoter: "query",
  lastIndex: "query",
  lastTerm: "query",
  latestConfiguration: "query",
  leaseRequestOf: "query",
  logAfter: "query",
  mayCampaign: "query",
  otherMembers: "query",
  otherVoters: "query",
  promiseOf: "query",
  roundOf: "query",
  termAt: "query",
  truncateAfter: "query",
  validateConfiguration: "query",
  validateDurable: "query",
  validateMessage: "query",
};

export function refuseOtherExports(program: Program, file: string): void {
  const other = program.exportedNames(file).find((name) => !Object.hasOwn(EXPORTS, name));
  if (other === undefined) return;
  program.run.place = file;
  refuse(`the export ${other}, which prover/raft/surface.ts lacks,`);
}

/**
 * The values of `shape`, sealed at every depth. Code that reads a field which they lack is refused,
 * because it expects inputs that no case covers. It may still ask for the fields of `others`, to
 * tell the members of a union apart.
 */
export function sealed(shape: Shape, others: readonly Shape[] = []): Shape {
  return {
    any(name, positions) {
      const absent = others.flatMap((it) => (it.any(name, positions) as Rec).keys);
      return seal(shape.any(name, positions), absent);
    },
    fits: shape.fits,
  };
}

function seal(value: Value, absent: readonly string[] = []): Value {
  if (value instanceof Union) return new Union(value.cases.map(([when, it]) => [when, seal(it)]));
  if (value instanceof Arr && value.names === undefined)
    return new Arr(value.length, (k) => seal(value.at(k)));
  if (!(value instanceof Rec)) return value;
  const keys = [...new Set([...value.keys, ...absent, SEALED])];
  return new Rec(keys, (key) => (value.keys.includes(key) ? seal(value.raw(key)) : ABSENT));
}
