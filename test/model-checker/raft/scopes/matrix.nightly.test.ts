/** The large scopes. */
import { testScopes } from "./matrix.ts";

testScopes(({ isLong }) => isLong === true);
