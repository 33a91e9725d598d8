/** The large scopes, and that of the main check as `quorate verify` searches it. */
import { MAIN_SCOPE, testScopes } from "./matrix.ts";

testScopes(({ isLong, name }) => isLong === true || name === MAIN_SCOPE, {
  repeatsMainCheck: true,
});
