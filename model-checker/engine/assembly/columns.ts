/** Copies of the host's tables. The host only ever adds to them. See `Facts` and `Moves`. */
import { List } from "./lists.ts";

export const cells = new List();
export const sent = new List();
export const processKeys = new List();
export const packetKeys = new List();
export const surroundingsKeys = new List();
export const receivers = new List();
export const links = new List();
export const ranks = new List();
export const signatures = new List();
export const looks = new List();
export const historyOf = new List();
/** See `Orbits`. */
export const pairs = new List();
/** Answers that are lists, each with its length first. */
export const lists = new List();
