/** The source location of an error, from its stack trace. */

/** The name of the file, its line and its column. Vitest adds a query to the name. */
const FRAME = /([^/\\(\s?]+)(?:\?[^:]*)?(:\d+:\d+)\)?$/;

/** The line of the user's program that an error comes from, as ` at seats.ts:12:3`, or nothing. */
export function sourceLocationOf(error: unknown): string {
  const stack = (error as { readonly stack?: unknown } | null)?.stack;
  const frames = typeof stack === "string" ? stack.split("\n").filter((it) => FRAME.test(it)) : [];
  const isOwn = (frame: string): boolean => !/node:|node_modules/.test(frame);
  const [, name, line] = FRAME.exec(frames.find(isOwn) ?? "") ?? [];
  return name === undefined ? "" : ` at ${name}${line}`;
}
