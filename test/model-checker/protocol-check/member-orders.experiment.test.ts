import { test } from "vitest";
import { agreesWithReferenceSearch } from "./random-collections.ts";

test("2,000 protocols with Sets and Maps get the reference search's verdicts and trace lengths", () =>
  agreesWithReferenceSearch(2000));
