/**
 * Symmetry over server names. The kernel never orders names, so permuting the servers of a cluster
 * gives an equivalent cluster, and one state of each orbit is enough.
 */
import type { ServerId } from "../../../kernel/index.ts";
import { namePermutations, type Permutation, permutationOf } from "../../protocol/symmetry.ts";
import { type Bounds, bootstrapConfiguration, serverNames, targetOf } from "./bounds.ts";
import type { Up } from "./process.ts";
import { inCanonicalOrder } from "./step-process.ts";

export type { Permutation };

/** Sets of servers with equal roles in the bootstrap configuration and in every change. */
export function symmetrySetsOf(bounds: Bounds): readonly (readonly ServerId[])[] {
  const configurations = [bootstrapConfiguration(bounds), ...bounds.changes.map(targetOf)];
  const rolesOf = (name: ServerId): string =>
    configurations.map((it) => [it.voters.includes(name), it.learners.includes(name)]).join();
  return [...Map.groupBy(serverNames(bounds), rolesOf).values()];
}

/** All permutations within the symmetry sets; the identity comes first. */
export function permutations(bounds: Bounds): readonly Permutation[] {
  const names = serverNames(bounds);
  return namePermutations(symmetrySetsOf(bounds)).map((it) => permutationOf(it, names));
}

function byName(a: unknown, b: unknown): number {
  return String(a) < String(b) ? -1 : 1;
}

/**
 * `value` with every server name replaced. Names stand only in known places: never in a
 * command. Sets stay sorted, so equal sets stay equal.
 */
export function renamed<T>(value: T, names: Permutation["names"]): T {
  return rename(value, names) as T;
}

function rename(value: unknown, names: Permutation["names"]): unknown {
  if (typeof value === "string") return names.get(value) ?? value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return renameList(value, names);
  const result: Record<string, unknown> = {};
  for (const key in value) {
    const field = (value as Record<string, unknown>)[key];
    result[key] = key === "command" || key === "commands" ? field : rename(field, names);
  }
  if ("stream" in result) result["stream"] = inCanonicalOrder(result["stream"] as Up["stream"]);
  return result;
}

function renameList(list: readonly unknown[], names: Permutation["names"]): unknown {
  const result = list.map((item) => rename(item, names));
  if (list.every((item) => typeof item === "string" && names.has(item))) return result.sort(byName);
  const key = ["id", "peer"].find((it) =>
    list.every((item) => typeof item === "object" && item !== null && it in item),
  );
  if (key === undefined) return result;
  return (result as Record<string, unknown>[]).sort((a, b) => byName(a[key], b[key]));
}
