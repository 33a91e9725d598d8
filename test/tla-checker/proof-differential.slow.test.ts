import { testDifferentially } from "./proof-differential-tests.ts";

testDifferentially({ modules: 150, extensions: 60 });
