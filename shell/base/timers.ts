/** The times of a server. `host/` runs its timers. */
import { defaultTiming, type Timing } from "../../host/settings.ts";

export { defaultTiming, type Timing, validateTiming, withTiming } from "../../host/settings.ts";

/** All times. Those that are not given follow from the election timeout. */
export function timingOf(given: Partial<Timing> = {}): Timing {
  const { electionTimeout = defaultTiming.electionTimeout } = given;
  const scale = electionTimeout / defaultTiming.electionTimeout;
  const { heartbeatInterval = defaultTiming.heartbeatInterval * scale } = given;
  const { leaseDuration = defaultTiming.leaseDuration * scale } = given;
  return { ...given, electionTimeout, heartbeatInterval, leaseDuration };
}
