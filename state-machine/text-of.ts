/** A value as text, so that equal data gives equal text. */
export function textOf(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (Object.is(value, -0)) return "-0";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join(",")}]`;
  if (value instanceof Date) return `Date(${value.getTime()})`;
  if (value instanceof Map) return `Map(${[...value].map(textOf).join(",")})`;
  if (value instanceof Set) return `Set(${[...value].map(textOf).join(",")})`;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, part]) => `${JSON.stringify(name)}:${textOf(part)}`).join(",")}}`;
}

/** The message of an error, or else the thrown value as text. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : textOf(error);
}
