import { Refused } from "./server.ts";

/** The request has waited out its time limit, and each repetition would too. */
export class Expired extends Refused {}
