/** The scopes that are large, or add no situation to the representative ones. */
import { testScopes } from "./matrix.ts";
import { REPRESENTATIVE } from "./selection.ts";

testScopes((scope) => !REPRESENTATIVE.includes(scope));
