/** Keeps both names of the renamed members of `Storage` and `Receiver` working. */

const DEPRECATED = {
  peerRegistry: "acquaintances",
  quarantine: "condemn",
  log: "tell",
  onExcluded: "outcast",
} as const;

/** The service before it got its aliases. A wrapper made with `{ ...service }` copies this key. */
const ORIGINAL = Symbol("original");

type Members = Readonly<Record<PropertyKey, unknown>>;

/** `service`, with each renamed member also under its deprecated name. */
export function withAliases<T extends object>(service: T): T {
  const aliases = Object.entries(DEPRECATED).filter(([name]) => name in service);
  const members = aliases.map(([name, alias]) => [alias, (service as Members)[name]]);
  return { ...service, ...Object.fromEntries(members), [ORIGINAL]: service };
}

/** A member under either name. Of a wrapper that changed or removed one, that one counts. */
export function memberOf<T extends object, K extends keyof T & keyof typeof DEPRECATED>(
  service: T,
  name: K,
): T[K] {
  const { [name]: current, [DEPRECATED[name]]: alias, [ORIGINAL]: original } = service as Members;
  // Without an original, the current name counts if it is defined.
  const member = current === (original as Members | undefined)?.[name] ? alias : current;
  return (typeof member === "function" ? member.bind(service) : member) as T[K];
}
