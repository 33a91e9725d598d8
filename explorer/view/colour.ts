/** One colour for each term, everywhere: servers, messages, entries, the time line. */
import type { Process } from "../../model-checker/raft/model/process.ts";
import { statusOf } from "../../model-checker/raft/trace/server-status.ts";

const COLOURS = 8;

/** The style that paints in the colour of `term`. Term 0 has a colour of its own. */
export function inTerm(term: number): string {
  return `--t:var(--t${term === 0 ? 0 : ((term - 1) % COLOURS) + 1})`;
}

/** How a server is drawn everywhere: by its role, in the colour of its term. */
export function styleOf(process: Process): { role: string; term: number; style: string } {
  const { role, term } = statusOf(process);
  return { role, term, style: inTerm(term) };
}
