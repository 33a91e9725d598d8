/** The faults of `simulateHost`, and when those that only hosts have occur. */
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { type Fault, type FaultKind, faultKinds, LONGEST_FAULT, type Plan } from "../plan.ts";

/** The faults of `simulateHost`, with their descriptions. `strict` turns all of them on. */
export const hostFaultKinds = {
  crash: faultKinds.crash,
  "slow-disk": faultKinds["slow-disk"],
  partition: faultKinds.partition,
  "message-loss": "three of ten messages are lost",
  "message-delay": faultKinds["message-delay"],
  "message-repeat": faultKinds["message-repeat"],
  "non-ascii": "commands contain characters of two, three and four bytes",
  "member-change": "`changeMembers` makes a voter a learner, or a learner a voter",
  "new-server": "`changeMembers` adds a server that starts empty, and may remove another",
  "leader-change": "`transferLeadership` is called",
  "send-error": "`send` and `sendSnapshot` throw, and the process lives on",
  "write-error": "writes throw or fail later, and the process lives on",
  "hung-write": "the writes of a server do not end for seconds",
  "slow-snapshot": "a snapshot travels for up to 2 seconds, and other messages overtake it",
  "distant-follower": "a healthy follower is 40 ms away, under 250 commands a second",
  "large-command": "a command has 300 KB in UTF-8",
} as const;

/** An operator's slips with disks. The proof assumes that there are none, so `strict` has none. */
export const SLIPS = ["wiped-disk", "swapped-disk", "cut-file"] as const;

export type HostFaultKind = keyof typeof hostFaultKinds;
/** `hung-leader` is a `hung-write` that lasts so long that another server must take over. */
export type PlannedKind = HostFaultKind | (typeof SLIPS)[number] | "hung-leader";
export type HostFault = Fault<PlannedKind>;
export type HostPlan = Plan<PlannedKind>;

export const ALL_FAULTS = Object.keys(hostFaultKinds) as readonly HostFaultKind[];

/** Those that `drawPlan` draws. */
export const COMMON_FAULTS = [
  "crash",
  "slow-disk",
  "partition",
  "message-loss",
  "message-delay",
  "message-repeat",
] as const satisfies readonly FaultKind[];

/** The others, each with the most milliseconds that it lasts. */
const DRAWN: readonly (readonly [PlannedKind, number])[] = [
  ["non-ascii", LONGEST_FAULT],
  ["member-change", LONGEST_FAULT],
  ["new-server", LONGEST_FAULT],
  ["leader-change", 100],
  ["send-error", 300],
  ["write-error", 300],
  ["hung-write", 2 * LONGEST_FAULT],
  ["slow-snapshot", 2 * LONGEST_FAULT],
  ...SLIPS.map((kind) => [kind, 2 * LONGEST_FAULT] as const),
];
/** The share of the runs that have one such kind. */
const SHARE = 0.35;

/** Adds faults that begin with requests. A separate PRNG leaves the rest of the plan unchanged. */
export function withHostFaults(plan: Plan, kinds: readonly string[]): HostPlan {
  const random = randomNumbers(plan.seed ^ 0x3c6ef372);
  const below = (end: number): number => Math.floor(random() * end);
  const drawn = DRAWN.flatMap(([kind, longest]) =>
    Array.from({ length: random() < SHARE ? 1 + below(2) : 0 }, (): HostFault => {
      const at = plan.orders[below(plan.orders.length)]?.at ?? 0;
      return { kind, at, lasts: 20 + below(longest), pick: below(1000) };
    }),
  );
  const faults = [...plan.faults, ...drawn.filter(({ kind }) => kinds.includes(kind))];
  return { ...plan, faults: faults.sort((a, b) => a.at - b.at) };
}
