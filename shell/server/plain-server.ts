/**
 * A running server in plain values. `startServer` puts promises around it, `makeServer` puts Effect
 * around it, and the key-value service uses it as it is.
 */

import { addAbortListener } from "node:events";
import type { Configuration, ServerId, Snapshot } from "../../kernel/index.ts";
import { latestConfiguration } from "../../kernel/index.ts";
import { partOf } from "../../state-machine/data-copy.ts";
import type { Diagnosis } from "../base/codes.ts";
import { tagged } from "../base/codes.ts";
import { Stopped } from "../base/errors.ts";
import type { SubscribeOptions } from "../base/events.ts";
import { withNames } from "../base/names.ts";
import type { Counters, Status } from "../base/status.ts";
import { idsIn, statusWithNames } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import { mapped } from "../base/task.ts";
import { AttemptSender } from "../calls/attempt-sender.ts";
import { AttemptTaker } from "../calls/attempt-taker.ts";
import type { CallHost } from "../calls/call.ts";
import { CallQueue } from "../calls/call-queue.ts";
import { forwardingProposer } from "../calls/forwarded-proposals.ts";
import { LeaderCalls } from "../calls/forwarding.ts";
import { readAcrossHandover } from "../calls/handover.ts";
import { ServerSession } from "../calls/session.ts";
import { oversizeReason } from "../driver/message-sizes.ts";
import type { MemberCalls, MembersWanted } from "../interfaces/membership.ts";
import { copyOfResponse } from "../machine/apply-entry.ts";
import type { Subscription, Subscriptions } from "../machine/subscriptions.ts";
import { changeMembers, idsWanted } from "../members/change-members.ts";
import { announceMove, membershipOf } from "../members/membership.ts";
import type { HeapUse } from "../memory/heap-watch.ts";
import { metricsOf } from "../metrics/server-metrics.ts";
import type { Activity } from "../participation/vocabulary.ts";
import type { BackupSource } from "./backup-source.ts";
import { backupSourceOf } from "./backup-source.ts";
import type { IoHost } from "./io.ts";
import { stepDown } from "./step-down.ts";

/** The members that a program has too are described at `PromiseServer` and `EmbeddedServer`. */
export interface PlainServer<S, R, C = string> extends CallHost, MemberCalls<Task<void>> {
  readonly id: ServerId;
  readonly propose: (command: C) => Task<R>;
  readonly proposeInSession: (command: C) => Task<R>;
  /** It answers while the machine is at its applied index, before any later command runs. */
  readonly read: Task<S>;
  /** The machine's state, even if it is known to be wrong. */
  readonly stale: () => S;
  readonly subscribe: (options?: SubscribeOptions) => Subscription<S, R>;
  readonly changeMembers: (members: MembersWanted) => Task<void>;
  readonly transfer: (to: ServerId) => Task<void>;
  readonly takeSnapshot: Task<Snapshot>;
  readonly status: () => Status;
  readonly counters: () => Counters;
  readonly metrics: () => string;
  readonly failed: Promise<Stopped>;
  /** Why the server must not do this now; null if it may. */
  readonly whyNot: (activity: Activity) => Diagnosis | null;
  /** Why the machine's state is wrong; null unless a seal has shown that. */
  readonly wrongState: () => Diagnosis | null;
  /** Sets the one listener for when a leader that is no voter hands over. */
  readonly onDemoted: (listener: () => void) => void;
  /** Ends the open calls and transfers leadership. With `isAsked`, followers may be forwarding. */
  readonly stepDown: (isAsked: boolean) => Promise<void>;
  /** The coming stop stands for a crash, so it stores no last seal. */
  readonly expectCrash: () => void;
  readonly backupSource: BackupSource;
}

export interface PlainHost<S, R> extends IoHost<S, R> {
  readonly id: ServerId;
  readonly forwardProposals: boolean;
  readonly subscriptions: Subscriptions<S, R>;
  readonly heap: () => HeapUse | null;
}

export function plainServerOf<S, R>(host: PlainHost<S, R>): PlainServer<S, R> {
  const { id, runtime, store, link, subscriptions, heap } = host;
  const driver = host.driver();
  const { permissions, monitor, announcements, timing } = driver.parts;
  const calls = callsOf(host);
  const { clock, route, routeNews, enqueue } = calls;
  const handoverMs = 2 * timing.electionTimeout;
  const propose =
    (command: string): Task<R> =>
    (answer) =>
      void enqueue({ kind: "propose", command, answer });
  const read: Task<S> = (answer) => void enqueue({ kind: "read", answer });
  const snapshot: Task<Snapshot> = (answer) => void enqueue({ kind: "take-snapshot", answer });
  const transfer =
    (name: ServerId): Task<void> =>
    (answer) =>
      void enqueue({ kind: "transfer-leadership", to: idsIn(route(), name)[0] ?? name, answer });
  const status = (): Status => statusWithNames(driver.status);
  const membership = membershipOf(calls, calls.leaderCalls);
  const stopAnnouncing = announceMove(calls, membership);
  const { offer, failed, lifetime } = runtime;
  addAbortListener(lifetime.signal, () => stopAnnouncing?.());
  const resources = { heap, disk: () => store.diskUsage(), expiry: link.expiry };
  return {
    ...membership,
    id,
    clock,
    route,
    routeNews,
    propose: host.forwardProposals ? forwardingProposer(calls, handoverMs) : propose,
    proposeInSession: new ServerSession<R>(calls).propose,
    read: readAcrossHandover(calls, host.forwardProposals ? handoverMs : 0, read),
    stale: () => driver.machineState,
    subscribe: (options) => subscriptions.open(options),
    changeMembers: (wanted) => (answer) => changeMembers(calls, idsWanted(wanted, calls))(answer),
    transfer,
    takeSnapshot: mapped(snapshot, (it) => ({ ...it, configuration: withNames(it.configuration) })),
    status,
    counters: () => driver.counters,
    metrics: () => metricsOf(status(), driver.counters, link.counters(), runtime.writes, resources),
    failed,
    whyNot: (activity) => permissions.whyNot(activity),
    wrongState: () => (monitor.seals?.refusal === undefined ? null : monitor.divergence),
    onDemoted: (listener) => {
      announcements.onDemoted = listener;
    },
    stepDown: (isAsked) =>
      stepDown({ ...calls, driver, offer, failed, link, status, transfer }, isAsked),
    expectCrash: () => driver.expectCrash(),
    backupSource: backupSourceOf(host, read),
  };
}

/** The parts that take a call to the leader, and what they and the changes of members need. */
function callsOf<S, R>({ runtime, driver: driverOf, link }: PlainHost<S, R>) {
  const driver = driverOf();
  const { core, permissions, replica, applier, batcher, admission, timing } = driver.parts;
  const { fitness, peerRegistry, addresses } = driver.parts;
  const { clock, after } = runtime.lifetime;
  const { routeNews, batchNews } = driver;
  const { electionTimeout } = timing;
  const { enqueue } = runtime;
  const base = { clock, route: () => driver.route, routeNews, electionTimeout };
  const leaderCalls = new LeaderCalls(base, link);
  const { maxMessageBytes } = link;
  const attemptHost = { ...base, after, enqueue, leaderCalls, maxMessageBytes };
  const taker = new AttemptTaker<R>(attemptHost);
  return {
    ...base,
    ...{ batchNews, permissions, admission, fitness, peerRegistry, addresses, link },
    enqueue,
    leaderCalls,
    taker,
    sender: new AttemptSender<R>(attemptHost, taker),
    queue: new CallQueue({ ...base, room: batcher, problem: () => permissions.whyNot("serve") }),
    openCalls: applier.openCalls,
    canSend: (command: string) => typeof command === "string" && !oversizeReason(command, link),
    status: () => driver.status,
    awaitsIdentityOf: (voters: readonly ServerId[]) =>
      !driver.hasStopped && admission.records.mustWait(core.state, voters),
    settledMembers: (): Configuration | null => {
      const { index, configuration } = latestConfiguration(core.state);
      const isApplied = index <= replica.at.index;
      return isApplied && configuration.outgoingVoters.length === 0 ? configuration : null;
    },
  };
}

/** The state for a stale read of a program. Throws `Stopped` if a seal has shown it to be wrong. */
export function soundState<S>(server: Pick<PlainServer<S, unknown>, "stale" | "wrongState">): S {
  const why = server.wrongState();
  if (why) throw new Stopped(tagged(why));
  return server.stale();
}

/** What a program gets of a read with `part`. */
export function copyOfPart<S, V>(state: S, part: (state: S) => V): V {
  return copyOfResponse(partOf(state, part));
}
