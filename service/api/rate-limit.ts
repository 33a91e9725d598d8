/** Limits how often each client may ask, with a token bucket. */

/** A bucket that fills at `perSecond`, up to `burst`. */
export interface RateLimit {
  readonly perSecond: number;
  readonly burst: number;
}

interface Bucket {
  tokens: number;
  at: number;
}

/** Beyond this many clients, the least recently seen one is evicted. */
const maxBuckets = 10_000;

/**
 * Counts a request of client `name` at `now`, in milliseconds. Returns 0 if it is allowed,
 * otherwise the seconds until one is.
 */
export type TakeToken = (name: string, now: number) => number;

/** Makes a rate limit. Throws RangeError unless both numbers are positive. */
export function makeRateLimit({ perSecond, burst }: RateLimit): TakeToken {
  if (!(perSecond > 0) || !(burst >= 1)) {
    throw new RangeError(`rate limit: expected perSecond > 0 and burst >= 1`);
  }
  const buckets = new Map<string, Bucket>();
  return (name, now) => {
    const bucket = buckets.get(name) ?? { tokens: burst, at: now };
    // Last in the map, which is in the order of use.
    buckets.delete(name);
    buckets.set(name, bucket);
    if (buckets.size > maxBuckets) buckets.delete(buckets.keys().next().value as string);
    bucket.tokens = Math.min(burst, bucket.tokens + ((now - bucket.at) / 1000) * perSecond);
    bucket.at = now;
    if (bucket.tokens < 1) return (1 - bucket.tokens) / perSecond;
    bucket.tokens -= 1;
    return 0;
  };
}
