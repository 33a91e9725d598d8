/** The scopes that CI leaves out, and that of the main check as `quorate verify` searches it. */
import { IN_CI } from "./in-ci.ts";
import { MAIN_SCOPE, testScopes } from "./matrix.ts";

testScopes((scope) => !IN_CI.includes(scope) || scope.name === MAIN_SCOPE, {
  repeatsMainCheck: true,
});
