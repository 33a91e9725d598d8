/** Random whole modules, each with a small instance, for the differential test of the prover. */
import { randomNumbers } from "../../lib/tables/random-numbers.ts";

/** Alternatives, apart by `;`. */
function list(text: TemplateStringsArray): readonly string[] {
  return text.raw
    .join("")
    .split(";")
    .map((each) => each.trim());
}

/** A kind of variable. `$` is the variable, and `%x` is a nonterminal of the grammar. */
interface Kind {
  /** For TypeOK and for `$' \in S`. The first holds the first value. */
  readonly sets: readonly string[];
  readonly values: readonly string[];
  readonly updates: readonly string[];
  readonly predicates: readonly string[];
}

const KINDS: readonly Kind[] = [
  {
    sets: list`0..3; 0..N; %I; {i + 1 : i \in %I}; {i \in %I : i # %n}`,
    values: list`0; %n`,
    updates: list`($ + 1) % 4; %n - $; $ * %n; 2 \div $; CASE $ = %n -> 1 [] $ > %n -> 0`,
    predicates: list`$ < %n; Small($); $ \in %I; $ \in Nat; <<0, 1>>[$] < 2`,
  },
  {
    sets: list`BOOLEAN; {%b}`,
    values: list`TRUE; %b; %c`,
    updates: list`~$; %p; \A p \in %S : p \in %S`,
    predicates: list`$; ~$; \A p \in %S : p \in %S => $`,
  },
  {
    sets: list`{"a_b", "a|b", "a\\b"}; {%t, %t}; {%t, Nil}`,
    values: list`"a_b"; %t`,
    updates: list`%t; Nil`,
    predicates: list`$ = %t; $ # %t`,
  },
  {
    sets: list`S \cup T \cup {Nil}; %S; %S \cup {Nil}`,
    values: list`Nil`,
    updates: list`Nil`,
    predicates: list`$ \in %S \cup {Nil}; $ \notin %S; \E p \in %S : p = $`,
  },
  {
    sets: list`SUBSET (S \cup T); SUBSET %S; {%S, {}}; Q`,
    values: list`{}; %S`,
    updates: list`$ \cup %S; %S \ $; {p \in %S : p \notin $}`,
    predicates: list`$ \subseteq %S; $ \cap %S = {}; $ \in Q; \E q \in Q : $ \subseteq q`,
  },
  {
    sets: list`[1..2 -> 0..2]; [%I -> 0..1]; [%I -> 0..2] \cup [1..2 -> 0..2];
      {[i \in 1..k |-> 0] : k \in 1..2}`,
    values: list`[i \in 1..2 |-> 0]; [i \in %I |-> %n]; <<%n, %n>>`,
    updates: list`[$ EXCEPT ![%n] = %n]; [$ EXCEPT ![%n] = 1 - @]; [i \in DOMAIN $ |-> $[1]]`,
    predicates: list`DOMAIN $ = %I; %n \in DOMAIN $; $[%n] = 0; \A i \in DOMAIN $ : $[i] < %n;
      $ \notin %I \X %I`,
  },
  {
    sets: list`[S -> BOOLEAN]; [%S -> {%b}]`,
    values: list`[p \in S |-> TRUE]; [p \in %S |-> p \in %S]`,
    updates: list`[p \in S |-> ~$[p]]; [$ EXCEPT ![Nil] = FALSE]`,
    predicates: list`\A p \in %S : $[p]; \E p \in S : $[p]; DOMAIN $ = %S`,
  },
  {
    sets: list`{<<>>, <<0>>, <<1>>} \cup ((0..2) \X (0..2)); %I \X %I; {<<>>, <<%n>>}`,
    values: list`<<>>; <<%n>>; <<%n, %n>>`,
    updates: list`Append($, %n); Tail($); <<%n>> \o $; SubSeq($, %n, %n)`,
    predicates: list`Len($) < %n; Head($) = 0; $ \in Seq(%I); $ \notin %I \X %I`,
  },
  {
    sets: list`[a : 0..2] \cup [a : 0..2, b : 0..2]; [a : %I]; [a : %I, b : %I]; {%r, %r}`,
    values: list`[a |-> 0]; %r`,
    updates: list`[$ EXCEPT !.a = %n]; [$ EXCEPT !.b = %n]; [a |-> $.b]`,
    predicates: list`$.a < %n; $.b = 0; $ \in [a : %I]; $ \in {[a |-> i, b |-> 0] : i \in %I}`,
  },
  {
    sets: list`SUBSET ([a : 0..1] \cup [a : 0..1, b : {0}]); SUBSET [a : 0..1, b : {0}]`,
    values: list`{}; {%r}`,
    updates: list`$ \cup {%r}; $ \ {%r}; {m \in $ : m.a = %n}; {[m EXCEPT !.a = 0] : m \in $}`,
    predicates: list`%r \notin $; \A m \in $ : m.a < %n; \A m \in $ : m.b = 0`,
  },
  {
    sets: list`[{1} -> [{1} -> 0..1]]; [{1} -> [%I -> {0}]]; [{1} -> {<<0>>, <<0, 1>>}]`,
    values: list`[j \in {1} |-> [i \in {1} |-> 0]]; <<<<%n>>>>`,
    updates: list`[$ EXCEPT ![1][%n] = 1]; [$ EXCEPT ![1] = [i \in %I |-> 0]]`,
    predicates: list`DOMAIN $[1] = %I; $[1][%n] = 0`,
  },
];

/** Constant expressions: numbers, truth values, texts, records, sets and formulas. */
const GRAMMAR: Readonly<Record<string, readonly string[]>> = {
  n: list`0; 0; 1; 1; 2; 2; N`,
  b: list`TRUE; FALSE; N > 0`,
  t: list`"a_b"; "a|b"; "a\\b"`,
  r: list`[a |-> %n]; [a |-> %n, b |-> 0]; IF N > 0 THEN [a |-> 0] ELSE [a |-> 0, b |-> 0]`,
  I: list`0..1; 1..2; 0..2; {%n}; %n..%n; {%n, %n}; (0..2) \ {%n}`,
  S: list`S; S; S; T; S \cup T; S \ T; IF N > 0 THEN S ELSE T; UNION Q`,
  c: list`%S # {}; Q # {}; %S = %S; Nil \notin %S; Nil \in Int; Nil \in BOOLEAN; N < %n;
    \E p \in %S : TRUE; \A q \in Q : q # {}`,
  f: list`%p; %p; %p; %p; %c; ~%p; %p \/ %f; %p => %f; Id(%p); IF %p THEN %p ELSE %c`,
};

/** A module M, and a configuration for it. */
export interface RandomModule {
  readonly text: string;
  readonly config: string;
}

/** The module of a seed. */
export function randomModule(seed: number): RandomModule {
  const random = randomNumbers(seed);
  const pick = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
  const mostlyFirst = (all: readonly string[]) => (random() < 0.8 ? all[0] : pick(all));
  const variables = pick([["x"], ["x"], ["x", "y"]]).map((name) => ({ name, ...pick(KINDS) }));
  const predicates = variables.flatMap(({ name, predicates, values }) =>
    [...predicates, `$ = ${values[0]}`].map((text) => text.replaceAll("$", name)),
  );
  const expand = (text: string): string =>
    text.replace(/%(\w)/g, (_, symbol) => `(${expand(pick(GRAMMAR[symbol] ?? predicates))})`);
  const forEach = (conjunct: (kind: Kind) => string) =>
    variables.map((each) => `(${conjunct(each).replaceAll("$", each.name)})`).join(" /\\ ");
  const assignment = ({ sets, values, updates }: Kind) => {
    const value = () => `(${pick([...values, ...updates])})`;
    return pick([
      "UNCHANGED $",
      `$' = ${value()}`,
      `$' = IF %f THEN ${value()} ELSE $`,
      `IF %f THEN Set($, ${value()}) ELSE UNCHANGED $`,
      `$' \\in ${pick(sets)}`,
      `$' \\in ${pick(sets)} /\\ On(${pick(["Changes", "LAMBDA u : ~UNCHANGED u"])}, $)`,
      `\\E e \\in ${pick(sets)} : $' = e`,
      `LET e == ${value()} IN $' = e`,
    ]);
  };
  // A guard is a value here: in a bare `TRUE \/ e` of an action, TLC evaluates e too, and may fail.
  const action = () => `${pick(["", "", "%f = TRUE /\\ "])}${forEach(assignment)}`;
  const start = ({ sets, values }: Kind) =>
    random() < 0.2 ? `$ \\in ${pick(sets)}` : `$ = ${mostlyFirst(values)}`;
  const subscript = `<<${variables.map(({ name }) => name).join(", ")}>>`;
  const text = String.raw`---- MODULE M ----
EXTENDS Integers, Sequences
CONSTANTS N, S, T, Q, Nil
ASSUME N \in 0..2
ASSUME ${mostlyFirst(list`Q \subseteq SUBSET S; TRUE`)}
ASSUME ${mostlyFirst(list`TRUE; S # {}; T = {}; T \subseteq S; %c`)}
VARIABLES ${variables.map(({ name }) => name).join(", ")}
Id(v) == v
Small(v) == v < 2
Set(v, w) == v' = w
Changes(v) == v' # v
On(Op(_), v) == Op(v)
TypeOK == ${forEach(({ sets }) => `$ \\in ${mostlyFirst(sets)}`)}
Init == ${forEach(start)}
A == ${action()}
B == ${action()}
Next == ${mostlyFirst(list`A; A \/ B`)}
Spec == Init /\ [][${mostlyFirst(list`Next; B; Next \/ B`)}]_${subscript}
Inv == ${pick(list`%p; %p; %f; %f; %f /\ %f; Id(%f) /\ Id(%f); TRUE;
  ENABLED (A /\ %p'); ~ENABLED (B /\ %p')`)}
====
`;
  const sets = list`S = {} Q = {}; S = {a} Q = {}; S = {a} Q = {{}, {a}}; S = {a, b} Q = {{a}, {b}}`;
  const config = `CONSTANTS N = ${pick([0, 1, 2])} ${pick(sets)} T = ${pick(list`{}; {a}; {c}`)}
Nil = ${mostlyFirst(list`Nil; a`)} SPECIFICATION Spec INVARIANTS TypeOK Inv CHECK_DEADLOCK FALSE`;
  return { text: expand(text), config };
}
