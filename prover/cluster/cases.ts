/**
 * The cases of the link between the contract and the modules of TLA+. They do not read the kernel.
 * `spec/cluster/README.md` has the induction that joins them.
 */
import { CONSTANT_CASES } from "./constants.ts";
import { COUNTING_CASES } from "./counting.ts";
import { ELECTABLE_CASES } from "./electable.ts";
import { HOST_CASES } from "./hosts.ts";
import { LEADER_CASES } from "./leading.ts";
import { LEASE_CASES } from "./leases.ts";
import type { LinkCase } from "./link.ts";
import { membersCase } from "./members.ts";
import { NEWCOMER_CASES } from "./newcomers.ts";
import { NOTICE_CASES } from "./notices.ts";
import { READ_CASES } from "./reads.ts";
import { REQUEST_CASES } from "./requests.ts";
import { STEP_CASES } from "./steps.ts";
import { WELL_FORMED_CASES } from "./well-formed.ts";

export const LINK_CASES: readonly LinkCase[] = [
  ...STEP_CASES,
  ...LEADER_CASES,
  ...HOST_CASES,
  ...READ_CASES,
  ...LEASE_CASES,
  ...REQUEST_CASES,
  ...NOTICE_CASES,
  ...WELL_FORMED_CASES,
  ...NEWCOMER_CASES,
  ...ELECTABLE_CASES,
  membersCase,
  ...COUNTING_CASES,
  ...CONSTANT_CASES,
];
