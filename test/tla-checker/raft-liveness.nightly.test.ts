/** The larger instances of RaftLiveness.tla, and the edits that violate its properties. */
import { testLiveness } from "./raft-liveness.ts";

testLiveness(true);
