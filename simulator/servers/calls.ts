/** The calls of clients and operators. Each answer is compared with what has really happened. */
import type { ServerId } from "../../kernel/index.ts";
import { nameOf, withNames } from "../../shell/base/names.ts";
import type { MembersWanted } from "../../shell/index.ts";
import type { Settled } from "../world/guest.ts";
import { membersText } from "./committed-log.ts";
import type { Computer } from "./computer.ts";
import { type CallKind, commandOf } from "./envelope.ts";
import type { Shown } from "./machine-watch.ts";
import { type Response, type Server, stateIn } from "./outer-machine.ts";
import { tagOf } from "./rejections.ts";
import type { ServerRun } from "./server-run.ts";
import type { Script } from "./stage.ts";

export interface Proposal {
  readonly kind: CallKind;
  readonly text?: string;
  /** The caller aborts after so many milliseconds. */
  readonly patience?: number | undefined;
  /** It goes through `server.session()`. */
  readonly inSession?: boolean;
}

/** A session looks for a leader at least so long, even by a clock that is fast. */
const SESSION_PATIENCE_MS = 10_000;

export function propose(
  run: ServerRun,
  { kind, text = "", patience, inSession = false }: Proposal,
  done: (outcome: Settled<Response>) => void = () => {},
): void {
  const { stage, log, machines } = run.site;
  stage.count("calls of propose");
  const call = { number: stage.counts["calls of propose"] as number, kind, text };
  const work = (server: Server): Promise<Response> => {
    const door = inSession ? server.session() : server;
    if (patience === undefined) return door.propose(commandOf(call));
    const abort = new AbortController();
    run.process.after(patience, () => abort.abort());
    return door.propose(commandOf(call), { signal: abort.signal });
  };
  if (inSession && run.isStopping) log.refused(call, `${run.id} was stopping before the call`);
  const began = stage.now;
  if (inSession) run.inSessions++;
  run.call("propose", work, (outcome) => {
    if (inSession) run.inSessions--;
    const index = log.places.get(call.number);
    if ("error" in outcome && tagOf(outcome.error) !== "MachineFailed") {
      const answer = `${run.id} has answered its proposal with ${outcome.error}`;
      const isEarly = inSession && stage.now < began + SESSION_PATIENCE_MS;
      if (
        isEarly &&
        tagOf(outcome.error) === "NotLeader" &&
        !run.status?.trouble &&
        !run.status?.removedAt
      )
        stage.find("Progress", `${answer}, although a session must try again`);
      if (tagOf(outcome.error) === "OutcomeUnknown") stage.count("outcomes unknown");
      else log.refused(call, answer);
    } else if (index === undefined) {
      const what = `${run.id} has answered a command that is not committed`;
      stage.find("Nothing Acknowledged Is Lost", what);
    } else {
      machines.outcome(run.id, index, "value" in outcome ? outcome.value : null);
      machines.told = Math.max(machines.told, index);
    }
    done(outcome);
  });
}

export function read(run: ServerRun, done: (outcome: Settled<Shown>) => void = () => {}): void {
  const { machines } = run.site;
  const least = machines.told;
  run.call(
    "read",
    (server) => server.read(),
    (outcome) => {
      if ("error" in outcome) return done(outcome);
      const shown = machines.shows(run, stateIn(run.release, outcome.value), least);
      machines.told = Math.max(machines.told, shown.index);
      done({ value: shown });
    },
  );
}

export function* takeSnapshot({ run, volume, site }: Computer): Script<boolean> {
  const applied = run?.status?.appliedIndex ?? 0;
  const check = (): void => {
    const base = volume.candidates[0]?.snapshot.lastIndex ?? 0;
    const what = `takeSnapshot of ${run?.id} has answered, but its stored log begins at ${base}`;
    if (base < applied) site.stage.find("Answers Are True", `${what}, before ${applied}`);
  };
  return run !== null && (yield* run.ask("takeSnapshot", (it) => it.takeSnapshot(), check));
}

export function* transfer(run: ServerRun, to: ServerId): Script<boolean> {
  const { stage, log } = run.site;
  const before = run.kernel.state?.currentTerm ?? 0;
  const check = (): void => {
    if ([...log.leaders].some(([term, id]) => term > before && nameOf(id) === to)) return;
    stage.find("Answers Are True", `${run.id} has handed over to ${to}, which did not lead`);
  };
  stage.trace(`${run.id} is asked to hand leadership to ${to}`, "leadership transfers");
  return yield* run.ask("transfer", (it) => it.transfer(to), check);
}

export function* changeMembers(run: ServerRun, wanted: MembersWanted): Script<boolean> {
  const { stage, log } = run.site;
  const text = membersText({ ...wanted, outgoingVoters: [] });
  const before = log.configurations.length;
  const check = (): void => {
    if (log.configurations.slice(before).some((it) => membersText(withNames(it.members)) === text))
      return;
    stage.find("Answers Are True", `${run.id} has changed to ${text}, but that is not committed`);
  };
  return yield* run.ask("changeMembers", (it) => it.changeMembers(wanted), check);
}
