/** Whether `value` is a promise. If so, its rejection is swallowed, and cannot end the process. */
export function silenceIfPromise(value: unknown): boolean {
  if (typeof (value as PromiseLike<unknown> | null | undefined)?.then !== "function") return false;
  (value as PromiseLike<unknown>).then(undefined, () => {});
  return true;
}
