/** Tells an adapter's trace from the kernel's, without loading its schema. */

export const TRACE_FORMAT = "quorate-adapter-trace";

export function isAdapterTrace(text: string): boolean {
  return text.trimStart().startsWith("{") && text.slice(0, 100).includes(`"${TRACE_FORMAT}"`);
}
