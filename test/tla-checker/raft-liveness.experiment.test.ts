/** The edits that violate the properties of RaftLiveness.tla in its larger instances. */
import { testLiveness } from "./raft-liveness.ts";

testLiveness(true);
