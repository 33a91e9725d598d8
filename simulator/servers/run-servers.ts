/** Runs a plan on whole servers: the faults, then the drills, then the checks at rest. */

import type { Finding } from "../agreement.ts";
import { type Incident, isDrill } from "../incidents.ts";
import { MachineChecker } from "../machine-checker.ts";
import type { Deployment, Plan } from "../plan.ts";
import type { Run } from "../result.ts";
import type { SystemUnderTest } from "../system-under-test.ts";
import { sandbox } from "../world/sandbox.ts";
import { type Backup, backUpDirectory, restore } from "./backups.ts";
import { checkAtRest } from "./bounds.ts";
import { doChores } from "./chores.ts";
import { Clients } from "./clients.ts";
import { DRILLS } from "./drills.ts";
import { contextOf, suffer } from "./faults.ts";
import { forwarding, healthy } from "./health.ts";
import { Load } from "./load.ts";
import { lackingAddress } from "./membership.ts";
import { deploy, Operator } from "./operator.ts";
import type { ServerRun } from "./server-run.ts";
import { sessionsInDoubt } from "./session-drill.ts";
import { drawProgram } from "./settings.ts";
import { Site } from "./site.ts";
import { type Script, Stage } from "./stage.ts";
import { FOUNDING, SUDDEN } from "./sudden-incidents.ts";

export function runServers(system: SystemUnderTest<unknown, unknown>, plan: Plan): Run {
  const stage = new Stage(plan, system.bugs ?? {});
  const form = mayMutate(system) ? "in-place" : undefined;
  const program = drawProgram(stage, stage.chance("program"), form);
  sandbox().shell.limitSessions(program.maxSessions);
  const find = (it: Finding): void => {
    stage.finding ??= it;
  };
  const checker = new MachineChecker(system, find, program.form === "in-place");
  const hasEarlierMachine = system.upgradeFrom !== undefined;
  const site = new Site({
    stage,
    checker,
    hasEarlierMachine,
    program,
    name: "simulated",
    replicatesAddresses: stage.chance("addresses").happens(0.6),
    founders: Array.from({ length: plan.servers }, (_, at) => `n${at + 1}`),
    hasUpgrade: hasEarlierMachine || (plan.incidents ?? []).some(({ kind }) => kind === "upgrade"),
  });
  site.machines.agreement.onStep = (step) => {
    stage.hash.update(step.text);
    checker.check(step);
  };
  checker.begin(site.latest);
  const clients = new Clients(site);
  stage.play(story(site, clients));
  if (stage.finding === null) checker.end(clients.operations, site.latest);
  const { finding, counts, lines, now } = stage;
  for (const { client, command } of clients.unanswered) {
    lines.push({ at: now, text: `${client} ${command ?? "reads"} -> no answer yet` });
  }
  return { finding, hash: stage.hash.digest("hex").slice(0, 16), counts, lines, milliseconds: now };
}

/** A machine that may change its state in place could take another form only by copies. */
function mayMutate({ machine, upgradeFrom }: SystemUnderTest<unknown, unknown>): boolean {
  return [machine, upgradeFrom].some(
    (it) => it && !it.isImmutable && typeof it.initial === "object",
  );
}

function* story(site: Site, clients: Clients): Script {
  const { stage } = site;
  const { orders, incidents = [] } = stage.plan;
  const load = new Load(site);
  site.sendLoad = () => stage.spawn(load.flurry());
  const backups: Backup[] = [];
  stage.count("runs on whole servers");
  stage.trace(`whole servers start, with a machine that is ${site.program.form}`);
  stage.count(`runs with a machine that is ${site.program.form}`);
  stage.calmAt = orders.at(-1)?.at ?? 0;
  stage.spawn(new Operator(site).rounds(), 1);
  stage.spawn(load.steadily());
  yield* stage.together(troubles(site, load, backups));
  site.deploysEarlier = false;
  yield* stage.expect(() => clients.pendingCondition);
  yield* upgraded(site);
  for (const incident of incidents) {
    const { kind } = incident;
    if (!isDrill(kind) || kind === "lost-majority" || kind === "late-restore") continue;
    yield* healthy(site);
    yield* DRILLS[kind](contextOf(site, incident));
  }
  load.isOn = false;
  site.ambush = null;
  if (site.usesSession()) yield* sessionsInDoubt(site);
  yield* atRest(site);
  const late = incidents.find(({ kind }) => kind === "late-restore");
  const lost = incidents.find(({ kind }) => kind === "lost-majority") ?? late;
  const survivor = lost && site.target(lost.pick);
  const stopped = site.target(stage.chance("end").below(1000));
  if (stopped !== survivor) yield* doChores(site, stopped);
  for (const run of site.runs) {
    // Only a stop completes a journal, so that it can be checked.
    const isStopped = run === stopped.run || run.settings.hasJournal;
    if (isStopped && run !== survivor?.run) yield* run.stop();
  }
  for (const computer of site.computers) site.retire(computer);
  survivor?.end("lost");
  if (survivor !== undefined) backups.push(yield* backUpDirectory(survivor));
  for (const backup of backups) yield* restore(site, backup, late !== undefined);
}

/** All that begins at a time of the plan. */
function troubles(site: Site, load: Load, backups: Backup[]): readonly Script[] {
  const { faults, deployments = [], incidents = [] } = site.stage.plan;
  const later = function* (at: number, script: () => Script): Script {
    yield at;
    yield* script();
  };
  const deployed = ({ server, kind }: Deployment): Script =>
    deploy(site.target(2 * server + 1), kind === "rollback", "kill");
  const sudden = (incident: Incident): readonly Script[] => {
    const { kind } = incident;
    if (isDrill(kind)) return [];
    const script = (): Script => SUDDEN[kind]({ ...contextOf(site, incident), load, backups });
    return [later(FOUNDING.includes(kind) ? 0 : incident.at, script)];
  };
  return [
    ...incidents.flatMap(sudden),
    ...faults.map((it) => later(it.at, () => suffer(site, it))),
    ...deployments.map((it) => later(it.at, () => deployed(it))),
  ];
}

/** Waits until all servers run the later release, and its version is in force. */
function* upgraded(site: Site): Script {
  const isEarlier = (): boolean =>
    site.computers.some(({ run, isEarlier }) => isEarlier || run?.release.isEarlier);
  do {
    yield* site.stage.expect(() => isEarlier() && "a server cannot be upgraded");
    yield* healthy(site);
  } while (isEarlier());
  const isInForce = (): boolean => (site.leader?.run?.status?.machineVersion ?? 0) === site.version;
  const pendingCondition = "the version of the machine does not come into force";
  yield* site.stage.expect(() => !isInForce() && pendingCondition);
  if (site.version > 0) site.stage.count("versions raised");
}

function unfinished({ id, open, listeners, status }: ServerRun): string | null | undefined {
  const [call] = open;
  if (call !== undefined) return `a call of ${call.name} at ${id} does not end`;
  if (status?.alarms) return `${id} keeps an alarm: ${status.alarms[0]}`;
  return status && listeners.pendingCondition(status);
}

function* atRest(site: Site): Script {
  yield* site.stage.expect(() => site.runs.map(unfinished).find(Boolean));
  yield* checkAtRest(site);
  yield* site.stage.expect(() => lackingAddress(site));
  yield* forwarding(site);
  yield* healthy(site);
}
