/** Half of the scopes of `check --all`: two files use two cores. */
import { testScopes } from "./matrix.ts";

testScopes(({ isLong }, position) => !isLong && position % 2 === 0);
