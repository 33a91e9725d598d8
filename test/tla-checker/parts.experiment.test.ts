/** The small instances of the TLA+ modules. */
import { testParts } from "./parts.ts";

testParts(false);
