/** What a server says about itself. */
import { configurationOf, type State } from "../../kernel/index.ts";
import type { Route } from "../interfaces/internals.ts";
import { type Status, statusOf } from "../interfaces/server.ts";
import type { Applier } from "./applier.ts";
import type { DriverOptions } from "./host.ts";
import type { LastHeard } from "./last-heard.ts";
import type { MembershipWatch } from "./membership-watch.ts";
import type { Participant } from "./participant.ts";

export interface StatusSources<S, R> {
  readonly options: DriverOptions<S, R>;
  readonly state: State;
  readonly now: number;
  readonly participant: Participant<S, R>;
  readonly applier: Applier<S, R>;
  readonly membershipWatch: MembershipWatch<S, R>;
  readonly lastHeard: LastHeard;
}

export function fullStatus<S, R>(sources: StatusSources<S, R>): Status {
  const { options, state, now, participant, applier, membershipWatch, lastHeard } = sources;
  const { index, ledger } = applier.replica.at;
  const progress = { appliedIndex: index, removedAt: membershipWatch.removedAt };
  const status: { -readonly [K in keyof Status]: Status[K] } = statusOf(
    options.config.id,
    state,
    progress,
  );
  status.peers = lastHeard.annotate(status.peers, now);
  const { admission } = options;
  if (admission?.clusterId !== undefined) status.clusterId = admission.clusterId;
  if (admission?.awaits !== undefined) status.awaits = admission.awaits;
  const alarms = [...(admission?.alarms ?? []), ...applier.monitor.alarms];
  if (options.disk) alarms.push(...options.disk.images.alarms);
  if (alarms.length > 0) status.alarms = alarms;
  if (ledger.version > 0) status.machineVersion = ledger.version;
  if (participant.is("stopped")) return { ...status, role: "stopped", leaderId: null, peers: [] };
  const trouble = participant.whyNot("forward");
  if (trouble !== null) status.trouble = trouble;
  return status;
}

export function currentRoute<S, R>(sources: StatusSources<S, R>): Route {
  const { options, state, participant, lastHeard, now } = sources;
  return {
    id: options.config.id,
    term: state.currentTerm,
    role: participant.is("stopped") ? "stopped" : state.role.kind,
    silentLeader: lastHeard.silentLeader,
    expectsLeader: lastHeard.expectsLeader(now),
    leaderId: participant.is("stopped") ? null : state.leaderId,
    configuration: configurationOf(state),
    trouble: participant.whyNot("forward") ?? undefined,
  };
}
