/** The other scopes of the slow tier. They search for what the proof rules out. */
import { testScopes } from "./matrix.ts";
import { IN_RELEASE, IN_SLOW_TIER } from "./slow-tier.ts";

testScopes((scope) => IN_SLOW_TIER.includes(scope) && !IN_RELEASE.includes(scope));
