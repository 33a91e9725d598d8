/** Translates the deprecated spellings of a protocol and its bounds. Every entry point does so. */
import { ProtocolError } from "./plain-data.ts";
import type { Protocol, ProtocolBounds } from "./protocol.ts";

const NETWORKS = new Map<unknown, ProtocolBounds["network"] & string>([
  ["again", "unordered-duplicating"],
  ["once", "unordered-non-duplicating"],
]);

const METHODS = ["inputs", "step", "restart", "byzantineMessages", "view", "rename"] as const;

/**
 * `protocol` without `alike` and `lies`. Malformed input is left for validation to report.
 * @throws ProtocolError if both spellings of a field are given with different values.
 */
export function normalizeProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
): Protocol<P, M, I, F, H, V> {
  if (protocol?.alike === undefined && protocol?.lies === undefined) return protocol;
  const { alike: _, lies: __, ...rest } = protocol;
  const fields = {
    ...rest,
    ...merged("protocol", protocol, "symmetry", "alike"),
    ...merged("protocol", protocol, "byzantineMessages", "lies"),
  };
  // A copy would lose the methods of a class, and their `this`.
  const bound = METHODS.flatMap((name) => {
    const method = fields[name] ?? protocol[name];
    return typeof method === "function" ? [[name, method.bind(protocol)]] : [];
  });
  return { ...fields, ...Object.fromEntries(bound) };
}

/**
 * `bounds` without `liars`, `again` and `once`. Malformed input is left for validation to report.
 * @throws ProtocolError if `byzantine` and `liars` are given with different values.
 */
export function normalizeBounds(bounds: ProtocolBounds): ProtocolBounds {
  const network = NETWORKS.get(bounds?.network);
  if (network === undefined && bounds?.liars === undefined) return bounds;
  const { liars: _, ...rest } = bounds;
  return {
    ...rest,
    ...(network && { network }),
    ...merged("bounds", bounds, "byzantine", "liars"),
  };
}

/** The field `name`, from either spelling. Functions are compared by identity, data by content. */
function merged<T>(where: string, given: T, name: keyof T & string, old: keyof T & string): object {
  const values = [given[name], given[old]].filter((value) => value !== undefined);
  const contents = values.map((it) => (typeof it === "function" ? it : JSON.stringify(it)));
  if (new Set<unknown>(contents).size > 1) {
    throw new ProtocolError(
      `${where}.${name} and its deprecated spelling ${where}.${old} differ: give only ${name}`,
    );
  }
  return values.length === 0 ? {} : { [name]: values[0] };
}
