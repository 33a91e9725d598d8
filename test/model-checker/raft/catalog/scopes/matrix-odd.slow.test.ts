/** Half of the scopes of the slow tier: two files use two cores. */

import { testScopes } from "./matrix.ts";
import { IN_THIS_RUN } from "./slow-tier.ts";

testScopes((scope) => IN_THIS_RUN.indexOf(scope) % 2 === 1);
