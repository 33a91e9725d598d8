/** Safety of any protocol for any number of messages, duplicates, losses and crashes. */

import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { planOf, replayed } from "../engine/plan.ts";
import { normalizeBounds, normalizeProtocol } from "../protocol/deprecated-spellings.ts";
import { isCausedBy, NotPlainError, ProtocolError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolBounds } from "../protocol/protocol.ts";
import { referenceModel } from "../protocol/reference-model.ts";
import { mapPayload } from "../protocol/values/map-values.ts";
import { TYPE } from "../protocol/values/packed.ts";
import type { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import { type Limits, Run } from "../search/run-search.ts";
import type { Certificate } from "../unbounded/certificate-format.ts";
import { decide, type UnboundedOutcome } from "../unbounded/decide.ts";
import type { Partitioning } from "../unbounded/partitioning.ts";
import { type CertificateResult, runVerification } from "../unbounded/run-verification.ts";
import type { AnyAction } from "../unbounded/shrink-run.ts";
import type { ProtocolResult } from "./check-protocol.ts";
import { CheckedProtocol, type ContractOptions } from "./checked-protocol.ts";
import { gapsIn, refusalNotes } from "./gaps-and-notes.ts";
import {
  type Represented,
  represent,
  searchRepresented,
  withoutSymmetry,
} from "./representations.ts";
import { validateProtocol } from "./validate-protocol.ts";

/** How to check, and when to stop. `maxStates` counts boxes. */
export interface UnboundedOptions<Process, Message> extends Limits {
  readonly symmetry?: boolean;
  /** Without it, no local states are merged. After a false alarm the search drops it. */
  readonly partitioning?: Partitioning<Process, Message>;
  /** Called with the name of each function before the call, and with null after it. */
  readonly onCall?: (what: string | null) => void;
}

/** The outcome of `checkProtocolUnbounded`. */
export interface UnboundedProtocolResult<Process, Message, Input = string, History = null>
  extends UnboundedOutcome,
    Pick<ProtocolResult<Process, Message, Input, History>, "violation" | "gaps" | "notes"> {}

const OPTIONS: Readonly<Record<keyof UnboundedOptions<never, never>, true>> = {
  symmetry: true,
  partitioning: true,
  onCall: true,
  maxStates: true,
  maxSeconds: true,
  maxMemoryBytes: true,
  onProgress: true,
  signal: true,
};

type AnyOptions = UnboundedOptions<unknown, unknown>;
type Result = UnboundedProtocolResult<unknown, unknown, unknown, unknown>;

const UNTRACKED: Partitioning<unknown, unknown> = { phaseOf: (it) => it, isTracked: () => false };
/** It keeps all states apart, so its alarms are real. */
const EXACT: Partitioning<unknown, unknown> = {
  phaseOf: (it) => it,
  isTracked: () => true,
  tracksQuotable: true,
};

/**
 * Checks `always` on the network `unordered-duplicating`, whatever `bounds` say of the network, and
 * with any number of crashes if they allow one. `bounds.inputs` still limits inputs.
 * @throws ProtocolError as `checkProtocol` does.
 */
export async function checkProtocolUnbounded<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  givenBounds: ProtocolBounds = {},
  options: UnboundedOptions<P, M> = {},
): Promise<UnboundedProtocolResult<P, M, I, H>> {
  assertKnownOptions("options", options, OPTIONS);
  const given = normalizeProtocol(protocol as unknown as AnyProtocol);
  validateProtocol(given, normalizeBounds(givenBounds));
  const run = new Run(options);
  const result = await searchRepresented(given, async (represented) => {
    const found = await checkRepresented(represented, givenBounds, run, options as AnyOptions);
    const { representation } = represented;
    if (found.certificate === null || representation === "plain") return found;
    return { ...found, certificate: { ...found.certificate, representation } };
  });
  return result as UnboundedProtocolResult<P, M, I, H>;
}

/** Tries ever finer partitionings, until one decides. */
async function checkRepresented(
  { protocol, packed }: Represented,
  bounds: ProtocolBounds,
  run: Run,
  options: AnyOptions,
): Promise<Result> {
  const own = options.partitioning && onPackedValues(options.partitioning, packed);
  const attempt = (partitioning: Partitioning<unknown, unknown>): Promise<Result> =>
    checkWith(partitioning, validated(protocol, bounds, options), run, options);
  for (const partitioning of own === undefined ? [UNTRACKED] : [own, UNTRACKED]) {
    const result = await attempt(partitioning).catch((error: unknown) => {
      if (packed === null && isCausedBy(error, NotPlainError)) throw error;
      // A function may throw on a state that only the abstraction reaches.
      if (error instanceof ProtocolError && error.cause !== undefined) return null;
      throw error;
    });
    if (result !== null && result.verdict !== "inconclusive") return result;
  }
  return attempt(EXACT);
}

function onPackedValues(
  given: Partitioning<unknown, unknown>,
  packed: PackedProtocol | null,
): Partitioning<unknown, unknown> {
  if (packed === null) return given;
  return {
    ...given,
    phaseOf: (process) => packed.pack(given.phaseOf(packed.unpack(process))),
    isTracked: (packet, receiver) =>
      given.isTracked(mapPayload(packet, packed.unpack), packed.unpack(receiver)),
    rankOf: (process) => given.rankOf?.(packed.unpack(process)) ?? 0,
  };
}

async function checkWith(
  partitioning: Partitioning<unknown, unknown>,
  { checked, bounds }: ReturnType<typeof validated>,
  run: Run,
  options: Limits & { readonly symmetry?: boolean },
): Promise<Result> {
  const task = planOf(checked.protocol, bounds, options);
  const witnesses = Object.keys(checked.protocol.sometimes ?? {});
  const confirm = (actions: readonly AnyAction[]): ReturnType<typeof replayed> => {
    const model = referenceModel(checked.protocol, bounds, false);
    const plan = actions.map((action) => ({ action, packets: [] }));
    return replayed(model, plan);
  };
  const problem = { task, partitioning, witnesses, confirm, isRun: () => true };
  const decided = await decide(problem, run, options).finally(() => {
    // The engine takes a breach of the contract in `step` for a step that throws.
    if (checked.contracts.firstError !== null) throw checked.contracts.firstError;
  });
  const { trace, ...outcome } = decided;
  const malformed = trace && checked.contracts.malformed.get(trace.property);
  if (malformed) throw malformed;
  await checked.contracts.recheck();
  const { always } = checked.protocol;
  const gaps = [
    ...(Object.keys(always).length === 0 ? ["there is no safety property"] : []),
    ...gapsIn(checked, bounds, outcome.localTransitions === 0),
  ];
  const liveness = Object.keys(checked.protocol.eventually ?? {});
  return {
    ...outcome,
    violation: trace,
    gaps: outcome.verdict === "verified" ? gaps : [],
    notes: [
      ...(trace === null ? refusalNotes(checked) : []),
      ...liveness.map((name) => `"${name}" was not checked: liveness needs the bounded search`),
    ],
  };
}

/** Whether `certificate` proves what `checkProtocolUnbounded` claims of `always`. */
export async function verifyProtocolCertificate<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  givenBounds: ProtocolBounds,
  certificate: Certificate,
  options: Omit<UnboundedOptions<P, M>, "partitioning"> = {},
): Promise<CertificateResult> {
  assertKnownOptions("options", options, OPTIONS);
  const given = normalizeProtocol(protocol as unknown as AnyProtocol);
  validateProtocol(given, normalizeBounds(givenBounds));
  const { protocol: whole, ...rest } = represent(given, certificate?.representation ?? "plain");
  // In these two cases, the search that made the certificate may have given up the symmetry.
  const mayLackSymmetry = rest.packed !== null || given.rename !== undefined;
  const isAsymmetric = mayLackSymmetry && certificate?.permutations?.length === 1;
  const plain = isAsymmetric ? withoutSymmetry(whole) : whole;
  if (rest.packed !== null && namesUnknownClass(certificate, rest.packed)) {
    // A file holds only the names of classes. The search meets the classes, and decides nothing.
    await checkRepresented({ protocol: plain, ...rest }, givenBounds, new Run(options), options);
  }
  // The verifier tests `rename` for a loss by itself, because the certificate may be at fault.
  const { checked, bounds } = validated(plain, givenBounds, { ...options, keepsSymmetry: true });
  const result = await runVerification(checked.protocol, bounds, certificate, options);
  if (result.verdict === "accepted") await checked.contracts.recheck();
  return result;
}

function namesUnknownClass(value: unknown, packed: PackedProtocol): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (TYPE in value && !packed.codec.classes.has(String(value[TYPE]))) return true;
  return Object.values(value).some((it) => namesUnknownClass(it, packed));
}

/** The protocol under contract checks, and its bounds without those that the search lifts. */
function validated(
  protocol: AnyProtocol,
  givenBounds: ProtocolBounds,
  options: ContractOptions,
): { readonly checked: CheckedProtocol; readonly bounds: ProtocolBounds } {
  const given = normalizeBounds(givenBounds);
  const { loss: _, duplications: __, mergeEqual: ___, messages: ____, ...kept } = given;
  const finite = { ...kept, network: "unordered-duplicating" } as const;
  const checked = new CheckedProtocol(protocol, finite, options);
  const crashes = (given.crashes ?? 0) > 0 ? Number.POSITIVE_INFINITY : 0;
  return { checked, bounds: { ...finite, crashes } };
}
