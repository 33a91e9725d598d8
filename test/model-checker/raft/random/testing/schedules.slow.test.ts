/** Many adversarial schedules with 3 voters, and outside of CI with 5. */

import { IS_SAMPLE } from "../../../../tools/ci-sample.ts";
import { testSchedules } from "./many-schedules.ts";

testSchedules(IS_SAMPLE ? [3] : [3, 5]);
