import { testDifferentially } from "./proof-differential-tests.ts";

testDifferentially({ modules: 10_000, extensions: 3000 });
