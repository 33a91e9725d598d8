/** PBFT with 3 replicas of which one is Byzantine: too few, as its counterexample shows. */
import { pbft } from "./pbft.ts";

export const protocol = pbft(3);
export { bounds } from "./pbft.ts";
