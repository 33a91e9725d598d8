/** Slips that the text of a model shows, and by which a search finds less than it should. */
import { isTypoOf } from "../../lib/text/typo.ts";
import type { ConfigValue, ModelConfig } from "../syntax/config.ts";
import { childrenOf, closure, mentionOf, namesIn, type Outline } from "../syntax/outline.ts";
import { partsOfUnits } from "../syntax/parts.ts";
import type { Expression, ExpressionOf } from "../syntax/tree.ts";
import type { Behaviour } from "./dead-actions.ts";

const placeOf = ({ at }: Expression): string => `${at.file}:${at.line}`;

/** Texts that stand only in comparisons with the state, so that no state can have them. */
export function strayTexts(
  outline: Outline,
  config: ModelConfig,
  { init, next, constraints }: Behaviour,
): readonly string[] {
  const goals = [...config.invariants, ...config.properties].map(mentionOf);
  // An initial predicate assigns with `=`, and a type may list more than occurs.
  const others = new Set([
    ...outline.within(init),
    ...config.invariants.flatMap((it) => claimsOf(outline, mentionOf(it))).filter(isMembership),
  ]);
  const compared = new Set(
    outline
      .within([...next, ...constraints, ...goals])
      .filter((it) => !others.has(it))
      .flatMap((it) => textsComparedIn(outline, it)),
  );
  const bodies = partsOfUnits(outline.units).map(({ expression }) => expression);
  const all = closure(bodies, childrenOf);
  const given = config.constants.flatMap(({ value }) => textsOfValue(value));
  const rest = all.filter((it) => !(it.kind === "string" && compared.has(it)));
  // PlusCal compares with "Done", also in an algorithm that never ends.
  const known = [...new Set([...given, ...rest.flatMap(textsMadeBy), "Done"])];
  // Then another configuration, or a computation, may supply the text.
  const isOpen = given.length > 0 || config.replacements.length > 0 || all.some(computesText);
  const stray = new Map([...compared].map((it) => [it.value, it]));
  return [...stray.values()].flatMap((text) => {
    if (known.includes(text.value)) return [];
    const meant = known.find((it) => isMisspelt(text.value, it) && !given.includes(it));
    if (isOpen && meant === undefined) return [];
    const cure = meant === undefined ? "correct it, or list it in the type" : `write "${meant}"`;
    return [`nothing produces the text "${text.value}" of ${placeOf(text)}: ${cure}`];
  });
}

function isMisspelt(text: string, meant: string): boolean {
  // Names such as "p1" and "p2" differ by one edit on purpose.
  const isLong = text.length > 3 && !/\d/.test(text);
  return text.toLowerCase() === meant.toLowerCase() || (isLong && isTypoOf(text, meant));
}

function textsComparedIn(outline: Outline, e: Expression): readonly ExpressionOf<"string">[] {
  if (e.kind !== "apply" || !["=", "#", "\\in", "\\notin"].includes(e.name)) return [];
  const isState = (it: Expression): boolean => {
    if (it.kind === "index") return isState(it.function);
    // A record that is bound to a name is usually a message.
    if (it.kind === "field") return isState(it.record) || outline.isBound(it.record);
    return it.kind !== "prime" && outline.variablesIn([it]).length > 0;
  };
  const texts = e.arguments
    .flatMap((it) => (it.kind === "set" ? it.elements : [it]))
    .filter((it) => it.kind === "string");
  return texts.length > 0 && e.arguments.some(isState) ? texts : [];
}

function textsMadeBy(e: Expression): readonly string[] {
  if (e.kind === "record" || e.kind === "record-set") return e.fields.map(({ name }) => name);
  return e.kind === "string" ? [e.value] : [];
}

function textsOfValue(it: ConfigValue): readonly string[] {
  if (it.kind === "set") return it.elements.flatMap(textsOfValue);
  return it.kind === "string" ? [it.value] : [];
}

function computesText(e: Expression): boolean {
  if (e.kind !== "apply") return false;
  return e.name === "ToString" || (e.name === "\\o" && e.arguments.some(isText));
}

function isText({ kind }: Expression): boolean {
  return kind === "string";
}

/** The conjuncts of a formula, also those under `\A`. */
function claimsOf(outline: Outline, formula: Expression): readonly Expression[] {
  const inner = (it: Expression): readonly Expression[] =>
    it.kind === "forall" ? outline.conjunctsOf(it.body) : [];
  return closure(outline.conjunctsOf(formula), inner).filter(({ kind }) => kind !== "forall");
}

function isMembership(e: Expression): boolean {
  return e.kind === "apply" && ["\\in", "\\subseteq"].includes(e.name);
}

/** Whether the configuration asks only that the variables are in their sets. */
export function checksTypesOnly(outline: Outline, config: ModelConfig): boolean {
  const claims = config.invariants.flatMap((it) => claimsOf(outline, mentionOf(it)));
  return config.properties.length === 0 && claims.every(isMembership);
}

/** The constraints that set no upper or lower bound, other than "at most one". */
export function constraintsWithoutBound(outline: Outline, config: ModelConfig): readonly string[] {
  const isBound = (e: Expression): boolean => {
    if (e.kind !== "apply" || !["<", "<=", ">", ">=", ".."].includes(e.name)) return false;
    const [left, right] = e.arguments;
    const isOne = right?.kind === "number" && right.value === (e.name === "<" ? 2 : 1);
    return !(isOne && left?.kind === "apply" && left.arguments[0]?.kind === "set-filter");
  };
  const hasBound = (name: Expression): boolean => outline.within([name]).some(isBound);
  return namesIn(config.constraints.map(mentionOf).filter((it) => !hasBound(it)));
}

/** Assignments beside an UNCHANGED of their variable: they can never change it. */
export function undoneAssignments(outline: Outline, { next }: Behaviour): readonly string[] {
  const elementsOf = (e: Expression): readonly Expression[] =>
    e.kind === "tuple" ? e.elements : outline.soleBodyOf(e);
  const conjunctions = outline.within(next, branchesOf).filter((it) => it.kind === "and");
  const gaps = conjunctions.map(branchesOf).flatMap((operands) =>
    operands.flatMap((unchanged) => {
      if (unchanged.kind !== "unchanged") return [];
      const kept = namesIn(closure([unchanged.operand], elementsOf));
      return assignmentsIn(outline, operands)
        .filter(({ name }) => kept.includes(name))
        .map(
          (it) =>
            `${it.name}' at ${placeOf(it)} is also UNCHANGED at line ${unchanged.at.line}, so ` +
            "that change never happens: move the UNCHANGED into the other branches",
        );
    }),
  );
  return [...new Set(gaps)];
}

/** The parts of an action that are actions. */
function branchesOf(e: Expression): readonly Expression[] {
  if (e.kind === "and" || e.kind === "or") return e.operands;
  if (e.kind === "exists" || e.kind === "let") return [e.body];
  if (e.kind === "if") return [e.then, e.else];
  return e.kind === "case" ? childrenOf(e) : [];
}

/** The `x` of each `x' = e`. In `Next /\ UNCHANGED x`, it is meant that branches are cut off. */
function assignmentsIn(
  outline: Outline,
  conjuncts: readonly Expression[],
): readonly ExpressionOf<"apply">[] {
  const always = (it: Expression): readonly Expression[] =>
    it.kind === "and" || it.kind === "let" ? branchesOf(it) : outline.soleBodyOf(it);
  return closure(closure(conjuncts, branchesOf), always).flatMap((it) => {
    const [left, right] = it.kind === "apply" && it.name === "=" ? it.arguments : [];
    if (left?.kind !== "prime" || left.operand.kind !== "apply") return [];
    const isSame = right?.kind === "apply" && right.name === left.operand.name;
    return outline.isVariable(left.operand) && !isSame ? [left.operand] : [];
  });
}
