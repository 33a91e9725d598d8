/** The scopes that each release exhausts. */
import { testScopes } from "./matrix.ts";
import { IN_RELEASE } from "./slow-tier.ts";

testScopes((scope) => IN_RELEASE.includes(scope));
