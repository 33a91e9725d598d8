/** The cases of `spec/clients/joints.ts`. */
import type { Answer } from "../../host/index.ts";
import * as joints from "../../spec/clients/joints.ts";
import type { Proposed } from "../../spec/clients/theorem.ts";
import * as kernel from "../raft/shapes.ts";
import {
  anyVariant,
  array,
  boolean,
  integer,
  nullable,
  record,
  text,
  variants,
} from "../symbolic/shapes.ts";
import { LIFE } from "./grounds.ts";
import { books, inputs, life, response, state, ticket } from "./host-shapes.ts";
import type { Lemma } from "./lemma.ts";

const input = anyVariant(inputs);
export const answers = array(
  anyVariant(
    variants<Answer<unknown, unknown>>({
      applied: { ticket, response },
      readable: { ticket, index: integer },
      done: { ticket },
      rejected: { ticket, rejection: kernel.effects.reject },
      displaced: { ticket, index: integer, term: integer },
      unknown: { ticket, reason: text },
    }),
  ),
);
const proposed = record<Proposed>({
  s: state,
  event: anyVariant(kernel.events),
  n: state,
  isRejected: boolean,
  offset: integer,
  committed: integer,
});

export const JOINT_LEMMAS: readonly Lemma[] = [
  {
    title: "a state has its bounds",
    proves: joints.bounded,
    parameters: { config: kernel.config, s: state },
  },
  {
    title: "a life begins",
    proves: joints.lifeBegins,
    parameters: { life, s: state },
    baseOf: LIFE,
  },
  {
    title: "a write follows the one before",
    proves: joints.stepIsStored,
    parameters: { stored: state, s: state, n: state, write: nullable(kernel.effects.persist) },
  },
  {
    title: "a life gains an effect",
    proves: joints.effectIsGiven,
    parameters: { life, from: integer, to: integer },
  },
  {
    title: "what a proposal is told",
    proves: joints.proposalIsAnswered,
    parameters: { life, id: text, books, proposed, input, answers },
    situations: ["applied", "done", "rejected", "displaced"],
  },
  {
    title: "what a read is told",
    proves: joints.readIsAnswered,
    parameters: { life, id: text, books, committed: integer, input, answers },
    situations: ["readable"],
  },
];
