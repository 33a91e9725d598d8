/** Where the runs to a user's goals are saved. */
import { format, parse } from "node:path";

/**
 * The file for each of the goals `names`. `file` is the one that the user has named. It goes to the
 * counterexample if there is one, and else to the first goal. The others get files beside it.
 */
export function filesOfGoals(
  file: string | null,
  names: readonly string[],
  hasCounterexample: boolean,
): readonly (string | null)[] {
  if (file === null) return names.map(() => null);
  const { dir, name: stem, ext } = parse(file);
  const taken = new Set<string>();
  return names.map((name, at) => {
    if (at === 0 && !hasCounterexample) return file;
    const words = name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? ["goal"];
    let slug = words.join("-").slice(0, 60);
    while (taken.has(slug)) slug += `-${at + 1}`;
    taken.add(slug);
    return format({ dir, name: `${stem}.${slug}`, ext });
  });
}
