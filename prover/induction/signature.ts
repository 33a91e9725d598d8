/** The types of `spec/induction/cluster.ts` as kinds. The rule refuses a statement with others. */
import type { Cluster, EVENTS, Founding, Turn } from "../../spec/induction/cluster.ts";
import { EFFECTS, type Kind } from "./kinds.ts";

const TURN: Record<keyof Turn, Kind> = { config: "Config", state: "State", effects: EFFECTS };

export const CLUSTER: Record<keyof Cluster, Kind> = {
  isUp: ["Name", "Bool"],
  turn: ["Name Int", TURN],
  lastTurn: ["Name", "Int"],
  lastDurable: ["Name", "Int"],
  disk: ["Name", "Disk"],
  wasSent: ["Message", "Bool"],
  wasIn: ["Config State", "Bool"],
};

export const FOUNDING: Record<keyof Founding, Kind> = {
  founders: "Members",
  members: ["Name", "Members"],
  noTurn: TURN,
};

/** The parameters of each event that follow the cluster. */
export const OF_EVENTS: Record<keyof typeof EVENTS, string> = {
  start: "Name Config",
  step: "Name Event Int",
  write: "Name",
  send: "Name Int Int",
  crash: "Name",
};

export const OF_PROPERTIES = "Name Config State";
