import { test } from "vitest";
import { agreesWithReferenceSearch } from "./random-collections.ts";

test("150 protocols with Sets and Maps get the reference search's verdicts and trace lengths", () =>
  agreesWithReferenceSearch(150));
