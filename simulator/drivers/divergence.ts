/**
 * The fault `divergence`: the state of one bare driver differs among all other faults. Once those
 * have ended, the seals must have sorted the servers. Then an operator mends them all.
 */

import { isQuorum, type LogIndex, type ServerId } from "../../kernel/index.ts";
import type { Diagnosis } from "../../shell/base/codes.ts";
import { NEW_RECORD } from "../../state-machine/seals/record.ts";
import type { Fault } from "../plan.ts";
import type { Server } from "./cluster.ts";
import type { FaultContext } from "./faults.ts";
import type { Marks } from "./marks.ts";

const CAUSES = {
  "new results": "restarts with code that gives other results from now on",
  "old results": "restarts with code that changes old results too",
  reader: "gets a reader that changes the state",
  "made-up value": "makes up a value in `apply`",
} as const;
type Cause = keyof typeof CAUSES;

/** Milliseconds between two looks at the servers. */
const LOOK_INTERVAL = 50;
/** No note on the earlier states travels for so long. */
const DOWNTIME = 400;

/** What one look at a running server shows. */
interface Look {
  readonly id: ServerId;
  readonly mark: number;
  readonly refusal: string | undefined;
  /** How often it has started. */
  readonly runs: number;
}

const hasFailedReplay = ({ refusal }: Look): boolean => /before this replay/.test(refusal ?? "");

export class Divergence<S extends object, R> {
  readonly #context: FaultContext<S, R>;
  readonly #marks: Marks<S>;
  #active: { readonly id: ServerId; readonly cause: Cause; readonly from: LogIndex } | undefined;
  #madeUp = 0;
  /** Its state may have stood, or have reached others in a snapshot. */
  #hasLed = false;
  #isMended = false;
  #looks: readonly Look[] = [];

  constructor(context: FaultContext<S, R>, marks: Marks<S>) {
    this.#context = context;
    this.#marks = marks;
  }

  /** Each run has at most one. */
  begin({ pick }: Fault, server: Server<S, R>): void {
    if (this.#active !== undefined) return;
    const { cluster, count, trace } = this.#context;
    const causes = Object.keys(CAUSES) as Cause[];
    const cause = causes[(pick >> 3) % causes.length] as Cause;
    const from = cause === "old results" ? 0 : (server.driver?.status.appliedIndex ?? 0) + 1;
    this.#active = { id: server.id, cause, from };
    this.#hasLed = server.driver?.status.role === "leader";
    const { excuses } = cluster;
    cluster.excuses = (it, why) => this.#excuses(it, why) || excuses(it, why);
    count("states that differ");
    trace(`${server.id} ${CAUSES[cause]}`);
    if (cause.endsWith("results")) this.#restart(server);
    this.#look();
  }

  /** The mark that the code of the server `id` gives to a state at the entry `index`. */
  markAt(id: ServerId, index: LogIndex): number {
    const active = this.#active;
    if (active?.id !== id || index < active.from || active.cause === "reader" || this.#isMended)
      return 0;
    return active.cause === "made-up value" ? ++this.#madeUp : 1;
  }

  /** The program of the server `id` has its live state, which is not `initial`. */
  read(id: ServerId, state: S): void {
    if (this.#active?.id !== id || this.#active.cause !== "reader" || this.#madeUp > 0) return;
    this.#marks.set(state, ++this.#madeUp);
  }

  leads(id: ServerId): void {
    this.#hasLed ||= id === this.#active?.id;
  }

  /** A leader's snapshot replaces the state of the server `id`. */
  installs(id: ServerId): void {
    this.#looks = this.#looks.filter((it) => it.id !== id);
  }

  get isActive(): boolean {
    return this.#active !== undefined && !this.#isMended;
  }

  /** What the seals have yet to do; null if nothing. Call this when no other fault is left. */
  get unfinished(): string | null {
    const status = this.#context.cluster.leader()?.driver?.status;
    const votersOf = ({ driver }: Server<S, R>) => driver?.status.configuration.voters ?? [];
    const all = this.#looksNow();
    // A server whose replay has failed may be the only one that could lead.
    const needed = this.#context.cluster.servers.flatMap(votersOf);
    if (status === undefined)
      return all.some((it) => hasFailedReplay(it) && needed.includes(it.id)) ? null : "none leads";
    const { configuration } = status;
    const { voters, learners } = configuration;
    const members = all.filter(({ id }) => voters.includes(id) || learners.includes(id));
    const areQuorum = (looks: readonly Look[]): boolean =>
      isQuorum(
        configuration,
        looks.map(({ id }) => id),
      );
    const voting = members.filter((it) => !hasFailedReplay(it));
    if (!areQuorum(voting)) return null;
    const serving = members.filter((it) => it.refusal === undefined);
    const [first] = serving;
    if (first === undefined) return "no server serves";
    const other = serving.find((it) => it.mark !== first.mark);
    if (other) return `${first.id} and ${other.id} serve different states`;
    const stopped = members.find(
      (it) => it.refusal !== undefined && areQuorum(voting.filter(({ mark }) => mark === it.mark)),
    );
    return stopped ? `${stopped.id} has the state of a majority, but ${stopped.refusal}` : null;
  }

  /** Stands for the right code on all servers, and for replacing those that differ. */
  mend(): void {
    const { cluster, events, count, trace } = this.#context;
    if (this.#looksNow().some((it) => it.refusal)) count("states refused");
    trace("all servers get the right code and the right state");
    this.#isMended = this.#marks.areErased = true;
    for (const server of cluster.servers) {
      cluster.crash(server, "kept");
      server.peerRegistry.seal.write(NEW_RECORD, true);
      events.after(DOWNTIME, () => cluster.start(server));
    }
  }

  #restart(server: Server<S, R>): void {
    if (server.driver === null) return;
    this.#context.cluster.crash(server, "kept");
    this.#context.cluster.start(server);
  }

  #excuses({ id }: Server<S, R>, { message }: Diagnosis): boolean {
    const mayDiffer = this.isActive && (id === this.#active?.id || this.#hasLed);
    if (!mayDiffer || !message.includes("The cause may be")) return false;
    this.#context.trace(`${id} refuses: ${message}`);
    return true;
  }

  #looksNow(): readonly Look[] {
    return this.#context.cluster.servers.flatMap(({ id, driver, runs, suspended }) => {
      if (driver === null || suspended) return [];
      const refusal = driver.parts.permissions.whyNot("reveal")?.message;
      return { id, mark: this.#marks.of(driver.machineState), refusal, runs };
    });
  }

  /** No replay gives a made-up value again, so a rebuild must never replace its only copy. */
  #look(): void {
    if (this.#isMended) return;
    const { cluster, events } = this.#context;
    const before = this.#looks;
    this.#looks = this.#looksNow();
    for (const { id, mark, runs } of this.#active?.cause === "reader" ? [] : this.#looks) {
      const last = before.find((it) => it.id === id && it.runs === runs);
      if (last === undefined || last.mark === 0 || last.mark === mark) continue;
      const what = `${id} has dropped a state that no other server has`;
      cluster.findings.push({ rule: "Nothing Acknowledged Is Lost", what, details: [] });
    }
    events.after(LOOK_INTERVAL, () => this.#look());
  }
}
