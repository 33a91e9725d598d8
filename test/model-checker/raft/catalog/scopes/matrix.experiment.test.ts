/** The scopes outside the slow tier. */
import { testScopes } from "./matrix.ts";
import { IN_SLOW_TIER } from "./slow-tier.ts";

testScopes((scope) => !IN_SLOW_TIER.includes(scope));
