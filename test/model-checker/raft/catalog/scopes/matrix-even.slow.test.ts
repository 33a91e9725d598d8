/** Half of the scopes of CI: two files use two cores. */
import { IN_CI } from "./in-ci.ts";
import { testScopes } from "./matrix.ts";

testScopes((scope) => IN_CI.indexOf(scope) % 2 === 0);
