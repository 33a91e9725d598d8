/** Recognises a misspelt name. */

/** Whether the names differ by at most one edit or transposition, apart from case and `_`. */
export function isTypoOf(name: string, meant: string): boolean {
  const [a, b] = [plain(name), plain(meant)];
  let at = 0;
  while (at < b.length && a[at] === b[at]) at++;
  const isSameAfter = (i: number, j: number): boolean => a.slice(at + i) === b.slice(at + j);
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at] && isSameAfter(2, 2);
  return isSwap || isSameAfter(1, 1) || isSameAfter(1, 0) || isSameAfter(0, 1);
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll("_", "");
}
