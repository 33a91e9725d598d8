/**
 * `\A` and `\E` as values, with backjumping. If the body was decided without reading a bound name,
 * the other values of that name give the same result, and are skipped. In
 * `\E s \in Server, i, j \in Index : IsLeader(s) /\ P(i, j)`, a follower costs one evaluation.
 */
import type { Frame } from "../scopes/frames.ts";
import type { Meaning, Usage } from "../scopes/scope.ts";
import { run } from "../standard/index.ts";
import { namesOf } from "../syntax/parts.ts";
import type { Quantifier } from "../syntax/tree.ts";
import { asSet, isExplicit, type SetValue, truth } from "../values/index.ts";
import { assign, compileAny, type Generator, generators } from "./binders.ts";
import { type Context, compile, inScope } from "./context.ts";
import type { CompiledAction, Evaluate } from "./machine.ts";

type Counted = Generator & { readonly usage: Usage };

export function compileQuantifier(e: Quantifier, c: Context): Evaluate {
  const { inside, all } = generators(e.bounds, c);
  const wanted = e.kind === "exists";
  const what = `the body of ${wanted ? "\\E" : "\\A"}`;
  const decides = (context: Context): CompiledAction => {
    const body = compile(e.body, context);
    return (frame) => truth(body(frame), what) === wanted;
  };
  const counted = all.map((generator) => ({ ...generator, usage: { reads: 0 } }));
  const isFound =
    all.length === 1
      ? compileAny(all[0] as Generator, "a bound", decides(inside))
      : backjumping(counted, decides(countingReads(e, counted, c)));
  return wanted ? isFound : (frame) => !isFound(frame);
}

/** The context of the body, in which each read of a bound name counts for its generator. */
function countingReads(e: Quantifier, all: readonly Counted[], c: Context): Context {
  const patterns = e.bounds.flatMap((bound) => bound.patterns);
  const meanings = patterns.flatMap((pattern, i) => {
    const { slots, usage } = all[i] as Counted;
    return namesOf(pattern).map((name, j): readonly [string, Meaning] => [
      name,
      { kind: "local", routine: c.routine, slot: slots[j] as number, usage },
    ]);
  });
  return inScope(c, c.scope.with(meanings));
}

/**
 * Whether `visit` returns true for some combination; the combinations in order, the last fastest.
 */
function backjumping(all: readonly Counted[], visit: CompiledAction): CompiledAction {
  const descend = (sets: readonly SetValue[], level: number, frame: Frame): boolean => {
    if (level === all.length) return visit(frame);
    const generator = all[level] as Counted;
    const set = sets[level] as SetValue;
    // A later element may be an error: it may be no tuple, or its set may fail to compute it.
    const maySkip = !generator.isTuple && isExplicit(set);
    let isFound = false;
    set.forEachUntil((value) => {
      assign(generator, value, frame);
      const effects = generator.usage.reads + run.printed;
      isFound = descend(sets, level + 1, frame);
      return isFound || (maySkip && generator.usage.reads + run.printed === effects);
    });
    return isFound;
  };
  return (frame) => {
    const sets = all.map(({ set }) => asSet(set(frame), "a bound"));
    return descend(sets, 0, frame);
  };
}
