/** The programs that the servers of a run execute. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { LATEST_RELEASE } from "../compatibility/releases.ts";
import { bundle, bundleEarlier, type Variant } from "./releases/bundle.ts";

/** The command as it is built: it starts faster than from its sources. */
export const MAIN = fileURLToPath(new URL("../../dist/cli/main.js", import.meta.url));

/** A commit of quorate whose leader applies commands before they are committed. */
const EARLY_APPLY = "9b768348";

/** What Node.js is given for a server. */
export interface Programs {
  readonly today: readonly string[];
  readonly earlier: readonly string[] | null;
}

export interface Workload {
  readonly releases: boolean;
  readonly stored: boolean;
  readonly inPlace: boolean;
  readonly earlier: boolean;
  readonly plant: string | undefined;
}

/** Whether the servers run the machine of `releases/machine.ts`, which throws at some payments. */
export function hasPayments({ releases, stored, inPlace, earlier }: Workload): boolean {
  return releases || stored || inPlace || earlier;
}

export async function programsOf(directory: string, workload: Workload): Promise<Programs> {
  const { releases, stored, inPlace, earlier, plant } = workload;
  const flags =
    plant === "no-sync" ? ["--import", new URL("no-sync.mjs", import.meta.url).href] : [];
  if (!hasPayments(workload)) return { today: [...flags, MAIN], earlier: null };
  // A release that has mended a throw cannot repeat a change before it.
  const changing = releases ? "in-place" : "change-then-throw";
  const variant: Variant = { isStored: stored, style: inPlace ? changing : "immutable" };
  if (plant === "early-apply") {
    return { today: [await bundleEarlier(directory, EARLY_APPLY, variant, plant)], earlier: null };
  }
  const today = [...flags, await bundle(join(directory, "program"), variant, plant)];
  if (!earlier) return { today, earlier: null };
  const main = await bundleEarlier(directory, LATEST_RELEASE, variant);
  return { today, earlier: [...flags, main] };
}
