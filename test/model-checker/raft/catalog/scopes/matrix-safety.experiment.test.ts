/**
 * The other scopes of the slow tier. The proof rules out a violation of safety in them. It does not
 * cover their conformance to `tla/Raft.tla`, for which they are the evidence.
 */
import { testScopes } from "./matrix.ts";
import { IN_RELEASE, IN_SLOW_TIER } from "./slow-tier.ts";

testScopes((scope) => IN_SLOW_TIER.includes(scope) && !IN_RELEASE.includes(scope));
