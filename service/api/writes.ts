/** A write of a key: its command for the log, and its answer. */
import { sessionCommand } from "../../state-machine/index.ts";
import { bareCommand, type ClusterResponse } from "../machines/cluster.ts";
import type { KeyValueResponse } from "../machines/key-value.ts";
import {
  type KeyValueCommand,
  type KeyValueLimits,
  validateCommand,
} from "../machines/key-value-command.ts";
import { narrowedJson } from "../machines/packed-text.ts";
import type { AnswerTo, operations } from "./operations.ts";
import { Problem, type ProblemCode } from "./problem.ts";

type Keys = typeof operations.keys;

/** Writes differ in their answers; each command has the response that its operation promises. */
export type Written = AnswerTo<Keys["put"]> & AnswerTo<Keys["increment"]>;

/** The operation of a put with these fields. */
export function putOperation(fields: Readonly<Record<string, unknown>>): string {
  const isPlain = fields["expected"] === undefined && fields["expectedRevision"] === undefined;
  return isPlain ? "put" : "compare-and-set";
}

/** A valid write, and its text for the log. */
export interface Proposal {
  readonly text: string;
  readonly command: KeyValueCommand;
  readonly session?: { readonly client: number; readonly sequence: number };
}

/** The write to propose, in the session that `idempotencyKey` names, if there is one. */
export function proposalOf(
  given: unknown,
  idempotencyKey: unknown,
  limits: KeyValueLimits,
): Proposal | Problem {
  const error = validateCommand(given, limits);
  if (error !== null) return new Problem({ code: "malformed", detail: error });
  const command = given as KeyValueCommand;
  const text = narrowedJson(JSON.stringify(command));
  if (idempotencyKey === undefined) return { text: bareCommand(text), command };
  const key = typeof idempotencyKey === "string" ? idempotencyKey : "";
  const parts = /^([1-9][0-9]{0,15})\.([1-9][0-9]{0,15})$/.exec(key);
  const client = Number(parts?.[1]);
  const sequence = Number(parts?.[2]);
  if (!Number.isSafeInteger(client) || !Number.isSafeInteger(sequence)) {
    const detail = "Idempotency-Key: expected CLIENT.SEQUENCE, whole numbers from 1";
    return new Problem({ code: "malformed", detail });
  }
  return { text: sessionCommand(client, sequence, text), command, session: { client, sequence } };
}

const REFUSALS: Readonly<Record<string, ProblemCode>> = {
  malformed: "malformed",
  "unknown-session": "unknown-session",
  expired: "session-expired",
  stale: "stale-session",
};

export function writtenIn(response: ClusterResponse<KeyValueResponse>): Written | Problem {
  if (response.kind === "refused") {
    const code = REFUSALS[response.reason] as ProblemCode;
    return new Problem({ code, detail: response.detail });
  }
  if (response.kind === "reused") {
    const detail =
      "Idempotency-Key: another write has used it; raise its number for each new write";
    return new Problem({ code: "idempotency-key-reused", detail });
  }
  if (response.kind !== "answered") return unexpected(response);
  const { kind, ...fields } = response.response;
  if (response.response.kind === "conflict" || response.response.kind === "malformed") {
    const { detail, kind: code } = response.response;
    return new Problem({ code, detail });
  }
  return fields as Written;
}

export function unexpected(response: unknown): Problem {
  const detail = `unexpected response ${JSON.stringify(response)}`;
  return new Problem({ code: "internal", detail });
}
