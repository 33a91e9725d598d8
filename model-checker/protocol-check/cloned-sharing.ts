/**
 * Plain states that differ only in whether two fields are one object count as one. But a step that
 * changes a `structuredClone` can tell them apart, because the clone keeps that sharing. This file
 * notes such states, so that each is tried.
 */
import { isObject } from "../protocol/values/packed.ts";
import { encode } from "../search/canonical.ts";

/** Takes a known step again from an equal state, and returns the next state. */
type Repeat = (process: unknown) => unknown;

/** So many steps are kept. */
const MOST_STEPS = 50_000;

export class ClonedSharing {
  private readonly steps: { readonly before: unknown; readonly repeat: Repeat }[] = [];
  /** By their text and their sharing. */
  private readonly states = new Map<string, unknown>();

  /** Notes a step of the search. */
  note(before: unknown, next: unknown, repeat: Repeat): void {
    if (!isObject(before) || !isObject(next) || this.steps.length === MOST_STEPS) return;
    const parts = Object.keys(before).filter((key) => isObject(before[key]));
    if (parts.some((key) => before[key] === next[key])) return;
    this.steps.push({ before, repeat });
    this.add(next);
  }

  /** Repeats the steps from each state with sharing, and from those that follow it. */
  *repetitions(): Generator<void, void> {
    if (this.states.size === 0) return;
    const byState = Map.groupBy(this.steps, ({ before }) => before);
    const byText = Map.groupBy(byState, ([before]) => encode(before));
    for (const state of this.states.values()) {
      for (const [before, steps] of byText.get(encode(state)) ?? []) {
        if (sharingIn(before) === sharingIn(state)) continue;
        for (const { repeat } of steps) yield this.add(repeat(state));
      }
    }
  }

  private add(state: unknown): void {
    const sharing = sharingIn(state);
    if (sharing !== "") this.states.set(sharing + encode(state), state);
  }
}

/** Which paths lead to the same object. Empty for a tree. */
function sharingIn(state: unknown): string {
  const paths = new Map<object, string>();
  const visit = (value: unknown, path: string): string => {
    if (!isObject(value)) return "";
    if (paths.has(value)) return `${path}=${paths.get(value)};`;
    paths.set(value, path);
    return Object.keys(value).reduce((text, key) => text + visit(value[key], `${path}.${key}`), "");
  };
  return visit(state, "");
}
