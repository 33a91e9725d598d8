/** Many adversarial schedules with 3 and with 5 voters. */

import { testSchedules } from "./many-schedules.ts";

testSchedules([3, 5]);
