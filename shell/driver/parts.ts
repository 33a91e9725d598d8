/** Makes the parts of a driver. Each says in its own `Host` type what it may use of the others. */

import type { ServerId } from "../../kernel/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import type { TimeoutsHost } from "../calls/request-timeouts.ts";
import { beginningOf } from "../machine/apply-entry.ts";
import { Judge } from "../machine/judge.ts";
import { Monitor } from "../machine/monitor.ts";
import type { RebuildHost } from "../machine/rebuild.ts";
import { Rebuild } from "../machine/rebuild.ts";
import { Replica } from "../machine/replica.ts";
import { resumeStored, settingsOf } from "../machine/replica-state.ts";
import { Sealing } from "../machine/sealing.ts";
import { Fitness } from "../members/fitness.ts";
import { LastHeard } from "../members/last-heard.ts";
import { Removals } from "../members/removals.ts";
import { roomForLog } from "../memory/heap-rule.ts";
import { Permissions } from "../participation/participation.ts";
import { restored } from "../snapshots/snapshot-contents.ts";
import { SnapshotMaker } from "../snapshots/snapshot-maker.ts";
import { Snapshots } from "../snapshots/snapshot-scheduler.ts";
import { Announcements } from "./announcements.ts";
import { Applier } from "./applier.ts";
import { AwakeClock } from "./awake-clock.ts";
import type { CoreHost } from "./core.ts";
import { Core } from "./core.ts";
import type { Boot, DriverIo, DriverOptions } from "./driver-io.ts";
import { Health } from "./health.ts";
import { oversizeReason } from "./message-sizes.ts";
import { RequestBatcher } from "./request-batcher.ts";

export type DriverParts<S, R> = ReturnType<typeof driverPartsOf<S, R>>;

export function driverPartsOf<S, R>(
  options: DriverOptions<S, R>,
  io: DriverIo,
  boot: Boot<S>,
  hooks: Pick<CoreHost, "stepped" | "perform">,
) {
  const common = commonOf(options, io, boot, hooks);
  const own = { ...common, ...machinePartsOf(common, boot) };
  const { core, replica, sealing, machine, disk } = own;
  const maker = new SnapshotMaker({ ...own, onTried: (failure) => snapshots.tried(failure) });
  const snapshots: Snapshots = new Snapshots(
    {
      ...own,
      policy: options.snapshots,
      roomForLog: (imageBytes) => {
        // A start restores the last image, even if most of its data has been deleted since.
        const stateBytes = Math.max(imageBytes, options.bytesInHeap?.(replica.at.state) ?? 0);
        return roomForLog(options.heapLimit ?? Infinity, disk ? 0 : stateBytes);
      },
      hasOutgrownTrials: maker.hasOutgrownTrials,
      canSkipImage: disk?.canSkipImage ?? false,
      mayServe: (peer) => disk?.images.mayServe(peer) ?? true,
      isReady: () => applier.prepare("snapshot"),
      save: (snapshot, isForPeer) => maker.save(snapshot, isForPeer),
      compact: (lastIndex) => void core.step({ kind: "snapshot-taken", lastIndex }),
    },
    boot.durable,
    boot.snapshotBytes,
  );
  const rebuildHost: RebuildHost<S, R> = {
    ...own,
    trailing: options.snapshots.trailing,
    restored: (snapshot, data) => restored(machine, snapshot, data),
    // A client can cause one rebuild after another, and the next one then has less to replay.
    onLongReplay: () => snapshots.request(() => {}),
  };
  const rebuild = new Rebuild(rebuildHost, replica, sealing.seals);
  const applier = new Applier<S, R>({ ...own, maker, snapshots, rebuild });
  const [fitness, removals] = [new Fitness(own), new Removals(own)];
  const isSendingTo: TimeoutsHost["isSendingTo"] = (peer) =>
    fitness.takesSnapshot(peer) && !io.isReadingFor(peer.id);
  const batcher = new RequestBatcher<S, R>({ ...own, snapshots, fitness, removals, isSendingTo });
  const health = new Health<S, R>({ ...own, snapshots, applier, batcher });
  maker.begin(boot.snapshotBytes ?? 0);
  return { ...own, maker, snapshots, applier, fitness, removals, batcher, health };
}

/** The options and the I/O, and the small parts that need no machine. */
function commonOf<S, R>(
  { config, ...options }: DriverOptions<S, R>,
  io: DriverIo,
  boot: Boot<S>,
  hooks: Pick<CoreHost, "stepped" | "perform">,
) {
  const { timing, admission, onLeader = () => {} } = options;
  const permissions = new Permissions();
  // Facts of identity take effect at once, also between batches, because a peer's first message
  // follows right behind its credentials.
  admission.reportTo(permissions.learn);
  const core = new Core<S, R>({ ...options, ...hooks, config, permissions }, boot);
  const lastHeard = new LastHeard(timing, boot.now);
  return {
    ...options,
    ...io,
    ...io.pacing,
    core,
    permissions,
    lastHeard,
    version: versionOf(options.machine),
    awake: new AwakeClock(timing, boot.now),
    announcements: new Announcements(() => core.config.id, io.log, onLeader),
    count: core.count,
    hears: (peer: ServerId): boolean =>
      lastHeard.silentMs(peer, core.now) <= 2 * timing.electionTimeout,
    /** A server that leads alone sends no entry, so every command fits. */
    oversizeReason: (command: string): string | null => {
      const reason = oversizeReason(command, options);
      const { role } = core.state;
      if (reason === null || role.kind !== "leader") return reason;
      return role.peers.some(({ id }) => id !== core.config.id) ? reason : null;
    },
  };
}

function machinePartsOf<S, R>(
  common: ReturnType<typeof commonOf<S, R>>,
  { restored, durable, run }: Boot<S>,
) {
  const { core, machine, disk, trials, timing, version, report } = common;
  const settings = {
    ...settingsOf(machine, disk !== undefined, trials !== undefined),
    storesOnlySuccesses: disk?.storesOnlySuccesses,
  };
  const at = restored ?? beginningOf(machine, true);
  const replica = new Replica(machine, settings, at, durable.entries);
  if (disk?.storesOnlySuccesses) resumeStored(replica.state, core.config.id, durable.entries);
  const sealing = new Sealing(common, durable, at.index);
  const { seals } = sealing;
  const monitor = new Monitor(replica, { core, run, version, timing, send: report, seals });
  return { replica, sealing, monitor, judge: new Judge(common, replica, monitor) };
}
