/** The published scopes: bounds that are worth exhausting, each with the proof of its reach. */
import { coreScopes } from "./scopes/core.ts";
import { electionScopes } from "./scopes/elections.ts";
import { featureScopes } from "./scopes/features.ts";
import { largeScopes } from "./scopes/large.ts";
import { membershipScopes } from "./scopes/membership.ts";
import { readScopes } from "./scopes/reads.ts";
import { replicationScopes } from "./scopes/replication.ts";
import type { Scope } from "./scopes/scope.ts";
import { serverScopes } from "./scopes/server.ts";
import { serverPairScopes } from "./scopes/server-pairs.ts";
import { snapshotScopes } from "./scopes/snapshots.ts";
import { staleMessageScopes } from "./scopes/stale-messages.ts";
import { storageScopes } from "./scopes/storage.ts";

export type { Scope };

/** All named scopes, the everyday ones first. */
export const scopes: readonly Scope[] = [
  ...coreScopes,
  ...serverScopes,
  ...serverPairScopes,
  ...electionScopes,
  ...replicationScopes,
  ...storageScopes,
  ...snapshotScopes,
  ...readScopes,
  ...membershipScopes,
  ...staleMessageScopes,
  ...featureScopes,
  ...largeScopes,
].map((scope) => ({ ...scope, conform: scope.conform ?? true }));

/** The scope of that name, or undefined. */
export function scopeNamed(name: string): Scope | undefined {
  return scopes.find((scope) => scope.name === name);
}
