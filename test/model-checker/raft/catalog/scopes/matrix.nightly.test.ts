/** The scopes outside the slow tier, and that of the main check as `quorate verify` searches it. */

import { MAIN_SCOPE, testScopes } from "./matrix.ts";
import { IN_SLOW_TIER } from "./slow-tier.ts";

testScopes((scope) => !IN_SLOW_TIER.includes(scope) || scope.name === MAIN_SCOPE, {
  repeatsMainCheck: true,
});
