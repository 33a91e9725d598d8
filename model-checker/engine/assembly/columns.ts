/** Copies of the host's append-only tables. See `LoopTables` and `Moves`. */
import { List } from "./lists.ts";

export const cells = new List();
export const sent = new List();
export const processKeys = new List();
export const packetKeys = new List();
export const auxiliaryKeys = new List();
export const receivers = new List();
export const links = new List();
export const ranks = new List();
export const signatures = new List();
export const projections = new List();
export const historyOf = new List();
/** See `Orbits`. */
export const pairs = new List();
/** Results of host functions that are lists, each preceded by its length. */
export const lists = new List();
