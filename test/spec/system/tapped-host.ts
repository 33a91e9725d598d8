/** `host/`, which also shows each of its calls to a test. */
import * as real from "../../../host/index.ts";
import type { Durable } from "../../../kernel/index.ts";

export * from "../../../host/index.ts";

type Host = real.HostState<unknown>;

export type Call = { readonly settings: real.HostSettings; readonly clock: real.Clock } & (
  | { readonly kind: "start"; readonly disk: Durable; readonly host: Host }
  | {
      readonly kind: "step";
      readonly host: Host;
      readonly input: real.HostInput<unknown, unknown>;
      readonly result: real.HostResult<unknown, unknown>;
    }
);

export const tap = { see: (_: Call): void => {} };

export const startHost: typeof real.startHost<unknown> = (settings, disk, clock) => {
  const host = real.startHost(settings, disk, clock);
  tap.see({ kind: "start", settings, clock, disk: structuredClone(disk), host });
  return host;
};

export const stepHost: typeof real.stepHost<unknown, unknown> = (settings, host, input, clock) => {
  const result = real.stepHost(settings, host, input, clock);
  tap.see({ kind: "step", settings, clock, host, input, result });
  return result;
};
