/** Text tables, with two spaces between columns. */

export interface TableLayout {
  /**
   * The number of left-aligned columns; the rest are right-aligned. By default each cell decides:
   * numbers are right-aligned.
   */
  readonly words?: number;
  /** Minimum widths, to align tables that are printed separately. */
  readonly widths?: readonly number[];
  readonly isIndented?: boolean;
}

/** Rows of cells as lines. The first row has a cell for every column. */
export function tableLines(
  rows: readonly (readonly string[])[],
  { words, widths: least = [], isIndented = false }: TableLayout = {},
): readonly string[] {
  const [head = []] = rows;
  const widths = head.map((_, column) =>
    Math.max(least[column] ?? 0, ...rows.map((row) => (row[column] ?? "").length)),
  );
  const isFigure = (cell: string, column: number): boolean =>
    words === undefined ? /^[\d,]+$/.test(cell) : column >= words;
  const set = (cell: string, column: number): string => {
    const width = widths[column] ?? 0;
    return isFigure(cell, column) ? cell.padStart(width) : cell.padEnd(width);
  };
  const indent = isIndented ? "  " : "";
  return rows.map((row) => `${indent}${row.map(set).join("  ")}`.trimEnd());
}
