/** The scopes that CI exhausts beside the main one. */
import { testScopes } from "./matrix.ts";
import { IN_CI } from "./selection.ts";

testScopes((scope) => IN_CI.includes(scope));
