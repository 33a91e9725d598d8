/** The table of faults. */
import type { Fault } from "../fault.ts";
import { clientFaults } from "./clients.ts";
import { directoryFaults } from "./directories.ts";
import { diskFaults } from "./disks.ts";
import { memberFaults } from "./members.ts";
import { networkFaults } from "./networks.ts";
import { operatorFaults } from "./operators.ts";
import { processFaults } from "./processes.ts";

export const FAULTS: readonly Fault[] = [
  ...processFaults,
  ...networkFaults,
  ...diskFaults,
  ...directoryFaults,
  ...operatorFaults,
  ...memberFaults,
  ...clientFaults,
];
