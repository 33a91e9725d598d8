import { checkProtocol, formatCounterexample } from "../../../model-checker/index.ts";
import type { Code } from "./code.ts";
import { votes } from "./model.ts";
import type { Scope } from "./scopes.ts";

export const VERIFIED = {
  broken: undefined,
  story: null,
  verdict: "exhausted",
  unreached: [],
  gaps: [],
};

export async function check(scope: Scope, code: Code, isFair = false) {
  const protocol = votes(scope, code, isFair);
  const result = await checkProtocol(protocol, { network: "unordered-duplicating" });
  const { violation, verdict, unreached, gaps } = result;
  const story = violation && formatCounterexample(protocol, violation.steps);
  return { broken: violation?.property, story, verdict, unreached, gaps };
}
