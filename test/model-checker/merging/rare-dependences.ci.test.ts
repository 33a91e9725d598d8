import { test } from "vitest";
import { agreesWithPlainSearch } from "./rare-dependences.ts";

test("150 protocols get the verdicts and trace lengths of a search that merges nothing", () =>
  agreesWithPlainSearch(150));
