import * as Effect from "effect/Effect";
import { expect, it, onTestFinished, vi } from "vitest";
import { oldSpaceUsed } from "../../../lib/tables/heap.ts";
import { watchHeap } from "../../../shell/memory/heap-watch.ts";

it.each([0.1, 0.35, 0.9])(
  "a start that has left %f of the heap in use reports a live heap at once, and does not warn",
  (share) => {
    const mebibytes = Math.ceil(oldSpaceUsed() / share / 2 ** 20);
    vi.stubEnv("NODE_OPTIONS", `--max-old-space-size=${mebibytes}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const log = vi.fn();
    const watch = Effect.map(watchHeap(log, { bytes: 0 }), (heap) => heap());
    const { live, limit } = Effect.runSync(Effect.scoped(watch))!;
    // Garbage must not fire the alert, whose threshold is half of the heap.
    expect(live / limit).toBeGreaterThan(0);
    expect(live / limit).toBeLessThanOrEqual(0.5);
    expect(log).not.toHaveBeenCalled();
  },
);
