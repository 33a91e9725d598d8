/** The entry `quorate/shell` of a checkout, with that checkout's own copy of Effect. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Effects from "effect/Effect";
import type * as Layers from "effect/Layer";
import type * as Runtimes from "effect/ManagedRuntime";
import type * as Shell from "../../shell/index.ts";
import { type Checkout, importEntry } from "./checkout.ts";

export async function shellOf(checkout: Checkout) {
  const effect = pathToFileURL(join(checkout.root, "node_modules/effect/dist"));
  const Effect: typeof Effects = await import(`${effect}/Effect.js`);
  const ManagedRuntime: typeof Runtimes = await import(`${effect}/ManagedRuntime.js`);
  const Layer: typeof Layers = await import(`${effect}/Layer.js`);
  return {
    Effect,
    Layer,
    ManagedRuntime,
    ...(await importEntry<typeof Shell>(checkout, "quorate/shell")),
  };
}
