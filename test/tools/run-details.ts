import * as fc from "fast-check";

/** Runs `property` as `fc.assert` does, but returns a failure instead of throwing it. */
export async function runDetailsOf<Ts>(
  property: fc.Property<Ts>,
  parameters: fc.Parameters<Ts> = {},
): Promise<fc.RunDetails<Ts>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Ts>>();
  const plugins = [...(parameters.plugins ?? []), () => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...parameters, plugins, noDefaultPlugins: true });
  return promise;
}
