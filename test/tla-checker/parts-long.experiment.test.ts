/** The large instances of the TLA+ modules. */
import { testParts } from "./parts.ts";

testParts(true);
