/** Many adversarial schedules with 7 voters. */
import { testSchedules } from "./many-schedules.ts";

testSchedules([7]);
