/** The figures of a run, as data and as text. */
import type { AvailabilityReport } from "./availability.ts";
import type { Cluster } from "./cluster.ts";
import type { Operator } from "./releases/operator.ts";

export interface Report {
  readonly faults: Readonly<Record<string, number>>;
  readonly operations: Readonly<Record<"succeeded" | "refused" | "unknown", number>>;
  readonly starts: number;
  readonly availability: AvailabilityReport;
  /** Null if clients sent no payments. */
  readonly releases:
    | (Operator["counts"] & {
        readonly version: number;
        readonly payments: Operator["payments"]["counts"];
      })
    | null;
}

export function reportOf(
  { load, runs }: Cluster,
  operator: Operator | undefined,
  faults: ReadonlyMap<string, number>,
  availability: AvailabilityReport,
): Report {
  const count = (outcome: string): number =>
    load.answers.filter((it) => it.outcome === outcome).length;
  return {
    faults: Object.fromEntries(faults),
    operations: { succeeded: count("ok"), refused: count("fail"), unknown: count("info") },
    starts: runs.length,
    availability,
    releases:
      operator === undefined
        ? null
        : {
            ...operator.counts,
            version: operator.payments.version,
            payments: operator.payments.counts,
          },
  };
}

const number = (count: number): string => count.toLocaleString("en");
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export function textOf({ faults, operations, starts, availability, releases }: Report): string {
  const { succeeded, refused, unknown } = operations;
  return [
    "\nInjected, and survived; and how long a healthy majority refused to serve:",
    ...Object.entries(faults).map(([name, count]) => {
      const lost = seconds(availability.refusedMsByFault[name] ?? 0).padStart(8);
      return `${String(count).padStart(6)}${lost}  ${name}${count === 0 ? ": DID NOT COME" : ""}`;
    }),
    ...longOutageLines(availability),
    `\n${number(succeeded)} operations of clients succeeded, ${number(refused)} were refused, ` +
      `and of ${number(unknown)} nobody knows; servers were started ${starts} times`,
    ...(releases === null ? [] : releaseLines(releases)),
    `${availabilityLine(availability)}\n`,
  ].join("\n");
}

function longOutageLines({ long }: AvailabilityReport): readonly string[] {
  if (long.length === 0) return [];
  const lines = long.map(({ ms, fault, causes }) => {
    return `${seconds(ms).padStart(14)}  ${fault}: ${causes.join("; then ") || "no cause was seen"}`;
  });
  return ["\nOutages of more than three election timeouts, with their causes:", ...lines];
}

function releaseLines({ payments, ...it }: NonNullable<Report["releases"]>): readonly string[] {
  return [
    `${it.upgrades} upgrades and ${it.rollbacks} rollbacks of a server led to version ` +
      `${it.version}; the operator mended ${it.stoppedAtCommand} replicas that stopped at a ` +
      `command, and ${it.stoppedAtVersion} that stopped at a version`,
    `${it.overruled} stopped at a success that a later leader overruled`,
    `quorate itself was upgraded ${it.quorateUpgrades} times, and rolled back ${it.quorateRollbacks} times`,
    `${number(payments.acknowledged)} payments were acknowledged, ${number(payments.failed)} ` +
      `failed in the machine, ${number(payments.refused)} were refused, and of ` +
      `${number(payments.unknown)} nobody knows`,
  ];
}

function availabilityLine(it: AvailabilityReport): string {
  const longest = `; the longest took ${seconds(it.longestMs)} (${it.longestDuring})`;
  return (
    `A healthy majority refused to serve for ${seconds(it.refusedMs)} of ` +
    `${seconds(it.healthyMs)}, in ${it.outages} outages of more than ${it.thresholdMs} ms` +
    (it.outages === 0 ? "" : longest)
  );
}
