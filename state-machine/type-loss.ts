/** Finds types that a snapshot loses: JSON turns dates into text, and maps into empty objects. */

/** Whether objects with this prototype are plain data, which JSON keeps. */
function isPlain(prototype: object | null): boolean {
  return [null, Object.prototype, Array.prototype].includes(prototype as never);
}

function hasMethods(prototype: object | null): boolean {
  if (prototype === null || isPlain(prototype)) return false;
  const names = Object.getOwnPropertyNames(prototype);
  return names.some((it) => it !== "constructor") || hasMethods(Object.getPrototypeOf(prototype));
}

/**
 * The first part of `was` that is plain data in `is`, and was more than that, such as `a Date at
 * .until is a string now`, or null. A part that `is` lacks is allowed: it may be a cache.
 */
export function findTypeLoss(
  was: unknown,
  is: unknown,
  path = "",
  seen = new Set(),
): string | null {
  const place = path === "" ? "" : ` at ${path}`;
  if (typeof was === "number" && !Number.isFinite(was) && is === null) {
    return `${was}${place} is null now`;
  }
  if (typeof was !== "object" || was === null || is === undefined || is === null) return null;
  if (seen.has(was)) return null;
  seen.add(was);
  const prototype = Object.getPrototypeOf(was);
  const isData = typeof is !== "object" || isPlain(Object.getPrototypeOf(is));
  if (isData && hasMethods(prototype)) {
    const now = typeof is === "object" ? "a plain object" : `a ${typeof is}`;
    return `a ${prototype.constructor?.name ?? "class"}${place} is ${now} now`;
  }
  if (typeof is !== "object") return null;
  if (was instanceof Map && is instanceof Map) {
    return firstLoss([...was], ([key, part]) => {
      return findTypeLoss(part, is.get(key), `${path}.get(${JSON.stringify(key)})`, seen);
    });
  }
  return firstLoss(Object.entries(was), ([name, part]) => {
    return findTypeLoss(part, (is as Record<string, unknown>)[name], `${path}.${name}`, seen);
  });
}

function firstLoss<T>(parts: readonly T[], lossAt: (part: T) => string | null): string | null {
  for (const part of parts) {
    const loss = lossAt(part);
    if (loss !== null) return loss;
  }
  return null;
}
