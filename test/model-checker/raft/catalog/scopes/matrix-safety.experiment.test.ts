/**
 * The other representative scopes. The proof rules out a violation of safety in them. It does not
 * cover their conformance to `tla/Raft.tla`, for which they are the evidence.
 */
import { testScopes } from "./matrix.ts";
import { IN_RELEASE, REPRESENTATIVE } from "./selection.ts";

testScopes((scope) => REPRESENTATIVE.includes(scope) && !IN_RELEASE.includes(scope));
