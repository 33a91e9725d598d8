/**
 * Programs and deploys that follow the manual of 0.10.0. A model wrote them from that manual alone,
 * without knowing how servers compare their states. That makes them a fair sample, so change one
 * only if it breaks the manual.
 */
import { CLASSES } from "./classes.ts";
import { DEFAULT_SNAPSHOTS } from "./default-snapshots.ts";
import { OWN_SNAPSHOTS } from "./own-snapshots.ts";
import { SQLITE } from "./sqlite.ts";

export { DEPLOYS } from "./deploys.ts";
export const PROGRAMS = { ...DEFAULT_SNAPSHOTS, ...CLASSES, ...OWN_SNAPSHOTS, ...SQLITE };
