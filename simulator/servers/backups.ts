/** Backs a cluster up, and restores a new one. That must have the old one's state, and serve. */
import type { LogIndex } from "../../kernel/index.ts";
import type { BackupSummary } from "../../shell/index.ts";
import { File } from "../world/disk.ts";
import { sandbox } from "../world/sandbox.ts";
import { read } from "./calls.ts";
import type { Computer } from "./computer.ts";
import { type Attempt, healthy, succeed } from "./health.ts";
import { startUnevenly } from "./late-restore.ts";
import { Operator } from "./operator.ts";
import { type OuterMachine, outerMachine } from "./outer-machine.ts";
import { Site } from "./site.ts";
import type { Script } from "./stage.ts";
import { DATA, MACHINE } from "./volume.ts";

export interface Backup {
  readonly bytes: Buffer;
  readonly index: LogIndex;
}

/** A machine that may be given entries which are not committed. */
function unwatchedMachine(computer: Computer, folder: string): OuterMachine {
  return outerMachine(
    computer.site.releaseFor(computer, () => {}),
    folder,
  );
}

/** The backup as a power cut would leave it. It must have entry `least`. */
function collect(computer: Computer, file: string, index: LogIndex, least: LogIndex): Backup {
  const { stage } = computer.site;
  const bytes = computer.volume.disk.afterPowerCut(() => 0).fileAt(file)?.bytes ?? Buffer.alloc(0);
  stage.trace(`${computer.id} is backed up at entry ${index}`, "backups");
  if (index < least) {
    stage.find("Nothing Acknowledged Is Lost", `a backup of ${computer.id} lacks entry ${least}`);
  }
  return { bytes, index };
}

export function* backUp(computer: Computer, backups: Backup[]): Script<boolean> {
  for (let left = 20; left > 0 && !computer.run?.status?.leaderId; left--) yield 100;
  const { run, site } = computer;
  if (run === null) return false;
  site.stage.count("calls of backupServer");
  const file = `/backup-${site.stage.counts["calls of backupServer"]}`;
  const options = { cluster: site.name, machine: run.machine };
  const least = site.machines.told;
  const keep = ({ lastIndex }: BackupSummary): void => {
    backups.push(collect(computer, file, lastIndex, least));
  };
  for (const delay of [0, 4, 8]) site.stage.events.after(delay, site.sendLoad);
  const { backupServer } = sandbox().shell;
  return yield* run.ask("backupServer", (it) => backupServer(file, it, options), keep);
}

/** The server has stopped, and has all commands of its cluster. */
export function* backUpDirectory(computer: Computer): Script<Backup> {
  const file = "/backup";
  const machine = unwatchedMachine(computer, MACHINE);
  const options = {
    dataDir: DATA,
    machine,
    scratch: unwatchedMachine(computer, "/scratch") as never,
  };
  const { lastIndex } = yield* computer.tool("backup", (it) => it.backupDirectory(file, options));
  return collect(computer, file, lastIndex, computer.site.machines.told);
}

export function* restore(old: Site, { bytes, index }: Backup, isUneven: boolean): Script {
  const { stage } = old;
  const chance = stage.chance("restore");
  const length = chance.pick(isUneven ? [3, 3, 5] : [1, 2, 3]);
  const founders = Array.from({ length }, (_, at) => `n${at + 1}`);
  const origin = { index, state: old.machines.expectedAt(index) };
  const site = new Site({ ...old.options, name: "restored", founders, hasUpgrade: false, origin });
  const members = Object.fromEntries(site.addresses(founders));
  stage.trace(`a new cluster is restored from the backup of entry ${index}`, "restores");
  const restoreOn = function* (computer: Computer): Script {
    const machine = unwatchedMachine(computer, MACHINE);
    const options = { id: computer.id, cluster: site.name, members, dataDir: DATA, machine };
    computer.volume.disk.link("/backup", new File(bytes));
    yield* computer.tool("restore", (it) => it.restoreDirectory("/backup", options));
    computer.end("lost");
  };
  for (const computer of site.computers) yield* restoreOn(computer);
  stage.spawn(new Operator(site).rounds());
  if (isUneven) yield* startUnevenly(site, chance, restoreOn);
  yield* healthy(site);
  const [first, last] = [Math.min(...site.log.leaders.keys()), Math.max(...old.log.leaders.keys())];
  if (first <= last) {
    const what = `the restored cluster has a leader in term ${first}, and the old one in ${last}`;
    stage.find("Answers Are True", `fencing tokens do not rise: ${what}`);
  }
  const inspect: Attempt = (run, done) =>
    read(run, (outcome) => {
      done(outcome);
      if ("error" in outcome) return;
      const { state } = outcome.value;
      old.machines.checkMended(run.id, state.mended, index);
      if (state.floor === 0) stage.find("Replicas Agree", `${run.id} has not run afterRestore`);
    });
  yield* succeed(site, "read", () => site.computers, inspect);
  yield* healthy(site);
  for (const computer of site.computers) site.retire(computer);
}
