/** What the command starts from when it gets bounds or a schedule, but no scope. */
import { type Bounds, defaultBounds } from "../../model/bounds.ts";
import type { Scope } from "./scope.ts";

/** Users' command lines and saved schedules depend on these bounds, so they never change. */
export const customScope: Scope = {
  name: "custom",
  about: "bounds of your own",
  bounds: { ...defaultBounds, preVote: false, log: 2, messages: 3 },
  conform: true,
};

/**
 * Bounds whose local transitions are known to be few, so that the command reduces them at once. A
 * checkpoint resumes only if its search is reduced at the same moment, so none may leave this list.
 */
export const reducibleBounds: readonly Bounds[] = [
  defaultBounds,
  ...[1, 2, 3].map((crashes) => ({ ...defaultBounds, proposals: 0, log: 2, crashes })),
];
