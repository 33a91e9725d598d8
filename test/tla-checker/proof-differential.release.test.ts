import { testDifferentially } from "./proof-differential-tests.ts";

testDifferentially({ modules: 1000, extensions: 300 });
