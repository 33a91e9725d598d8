/** How fast this tree is, as a multiple of what it is compared with. */
import { type Row, speedOf, typicalRow } from "./rows.ts";

/** Our rows, and those to compare with. Each of ours is compared with their best. */
export interface Comparison {
  readonly what: string;
  readonly ours: readonly Row[];
  readonly theirs: readonly Row[];
}

export const named = (rows: readonly Row[], prefix: string): readonly Row[] =>
  rows.filter(({ name }) => name.startsWith(prefix));

/** One comparison for each of several starts, as a single one over all their rounds. */
export function pooled(ofStarts: readonly Comparison[]): Comparison {
  const rowsOf = (side: "ours" | "theirs"): readonly Row[] => {
    const rows = ofStarts.flatMap((it) => it[side]);
    return [...Map.groupBy(rows, (it) => `${it.name} ${it.inFlight}`).values()].map(typicalRow);
  };
  return { ...(ofStarts[0] as Comparison), ours: rowsOf("ours"), theirs: rowsOf("theirs") };
}

export function ratioRows({ what, ours, theirs }: Comparison): string[][] {
  return ours.flatMap((row) => {
    const { inFlight } = row;
    const others = theirs.filter((it) => it.inFlight === inFlight);
    if (others.length === 0) return [];
    const best = others.reduce((a, b) => (speedOf(b) > speedOf(a) ? b : a));
    const ratio = speedOf(row) / speedOf(best);
    const ofRounds = row.speeds.map((speed, round) => speed / (best.speeds[round] as number));
    const spread = `${Math.min(...ofRounds).toFixed(2)} to ${Math.max(...ofRounds).toFixed(2)}`;
    const hasErrors = [row, ...others].some((it) => it.errors > 0 || it.p50 === Infinity);
    // Rounded down, so that no miss looks like a tie.
    const shown = (Math.floor(ratio * 100) / 100).toFixed(2);
    const notes = [row.isSliced ? "yes" : "no", hasErrors ? "errors" : ""];
    return [[what, `${inFlight || "random"}`, shown, spread, ...notes]];
  });
}
