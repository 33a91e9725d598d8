/** What the kernels of one cluster have committed, and who has led. No shell is asked. */
import type { Configuration, Entry, LogIndex, ServerId, Term } from "../../kernel/index.ts";
import { nameOf } from "../../shell/base/names.ts";
import { recordOf } from "../../shell/identity/record.ts";
import { type Judge, ledgerRecordOf, outcomeRecordOf } from "../../shell/machine/ledger.ts";
import { type Call, callOf, sentOf } from "./envelope.ts";
import type { Stage } from "./stage.ts";

export function membersText({ voters, outgoingVoters, learners }: Configuration): string {
  const listed = (ids: readonly ServerId[]): string => ids.toSorted().join(", ");
  const joint = outgoingVoters.length > 0 ? `, jointly with ${listed(outgoingVoters)}` : "";
  const others = learners.length > 0 ? `, and learners ${listed(learners)}` : "";
  return listed(voters) + joint + others;
}

export class CommittedLog {
  /** The cluster has begun after this entry. */
  readonly start: LogIndex;
  readonly leaders: Map<Term, ServerId> = new Map();
  /** The volume with which each id has voted, or has stored entries as a voter. */
  readonly volumes: Map<ServerId, symbol> = new Map();
  readonly calls: Map<LogIndex, Call> = new Map();
  /** Where each call is, by its number. */
  readonly places: Map<number, LogIndex> = new Map();
  readonly configurations: { readonly index: LogIndex; readonly members: Configuration }[];
  /** The latest replicated address of each server. */
  readonly addresses: Map<ServerId, string> = new Map();
  /** What was said of each call that certainly has no effect. */
  readonly #refusals = new Map<number, string>();
  /** The latest command of each session, the least recently used first. */
  readonly #sessions = new Map<string, { readonly sequence: number; readonly index: LogIndex }>();
  readonly #maxSessions: number;
  /** The index of the last command whose session has expired. */
  #expiredUpTo: LogIndex = 0;
  readonly #entries: Entry[] = [];
  readonly #stage: Stage;
  hasTerm = false;

  constructor(stage: Stage, voters: readonly ServerId[], start: LogIndex, maxSessions: number) {
    this.#maxSessions = maxSessions;
    this.#stage = stage;
    this.start = start;
    this.configurations = [{ index: 0, members: { voters, outgoingVoters: [], learners: [] } }];
  }

  /** Goes on from the history of `other`. */
  adopt(other: CommittedLog): void {
    for (const entry of other.#entries) this.#append(entry);
    for (const [term, id] of other.leaders) this.leaders.set(term, id);
  }

  get lastIndex(): LogIndex {
    return this.start + this.#entries.length;
  }

  at(index: LogIndex): Entry | undefined {
    return this.#entries[index - this.start - 1];
  }

  membersAt(index: LogIndex): Configuration {
    return this.configurations.findLast((it) => it.index <= index)?.members as Configuration;
  }

  /** The judge of a command whose term has ended without an outcome record on it. */
  judgeOfAbandoned(index: LogIndex): Judge | undefined {
    const { term } = this.at(index) ?? {};
    if (term === this.#entries.at(-1)?.term) return undefined;
    let judge: Judge | undefined;
    for (const entry of this.#entries) {
      if ((outcomeRecordOf(entry)?.upTo ?? 0) >= index) return undefined;
      const record = entry.term === term && entry.index < index ? ledgerRecordOf(entry) : null;
      if (record !== "unknown" && record?.kind === "opening") judge = record.judge;
    }
    return judge;
  }

  /** Whether a later version of the machine may be in force. A backup can bring one along. */
  mayHaveVersionAbove(version: number): boolean {
    const records = this.#entries.map(ledgerRecordOf).filter((it) => it !== "unknown");
    return this.start > 0 || records.some((it) => it?.kind === "opening" && it.version > version);
  }

  leaderOf(term: Term): ServerId | null {
    return nameOf(this.leaders.get(term) ?? null);
  }

  leads(id: ServerId, term: Term): void {
    const known = this.leaders.get(term);
    if (known === id) return;
    this.#stage.trace(`${id} leads term ${term}`, "elections");
    this.leaders.set(term, id);
    if (known) this.#stage.find("Replicas Agree", `${known} and ${id} both lead term ${term}`);
  }

  commit(id: ServerId, entry: Entry): void {
    const { index, term, payload } = entry;
    if (index === this.lastIndex + 1) {
      const isChange = payload.kind === "configuration";
      if (isChange) this.#stage.trace(`the members are ${textOf(payload)}`, "changes of members");
      return this.#append(entry);
    }
    const known = this.at(index);
    if (known?.term === term && textOf(known.payload) === textOf(payload)) return;
    const first = known ? `term ${known.term}: ${textOf(known.payload)}` : "none";
    const what = `${id} commits another entry ${index} than the cluster has`;
    this.#stage.find("Replicas Agree", what, first, `term ${term}: ${textOf(payload)}`);
  }

  /** A caller was told that `call` has not happened. */
  refused({ number }: Call, answer: string): void {
    this.#refusals.set(number, answer);
    this.#checkRefusal(number);
  }

  #append(entry: Entry): void {
    const { index, payload } = entry;
    this.#entries.push(entry);
    this.#stage.longestLog = Math.max(this.#stage.longestLog, this.#entries.length);
    if (payload.kind === "configuration") {
      this.configurations.push({ index, members: payload.configuration });
    }
    const record = payload.kind === "command" ? recordOf(payload.command) : null;
    for (const [id, at] of Object.entries(record?.addresses ?? {}))
      this.addresses.set(nameOf(id), at);
    const call = payload.kind === "command" ? this.#callToRun(payload.command, index) : null;
    if (call === null) return;
    const earlier = this.places.get(call.number);
    if (earlier !== undefined) {
      const what = `one call of propose is committed twice, as entries ${earlier} and ${index}`;
      this.#stage.find("Commands Take Effect Once", what);
    }
    this.calls.set(index, call);
    this.places.set(call.number, index);
    this.#checkRefusal(call.number);
  }

  /** Null also for a command whose session is past it or has expired: no machine may get that. */
  #callToRun(text: string, index: LogIndex): Call | null {
    const sent = sentOf(text);
    if (sent === null) return callOf(text);
    const { client, sequence, since } = sent;
    const last = this.#sessions.get(client);
    if (last === undefined ? since < this.#expiredUpTo : sequence <= last.sequence) {
      this.#stage.count(last ? "repeats in server sessions" : "commands of expired sessions");
      return null;
    }
    this.#stage.count("commands of server sessions");
    this.#sessions.delete(client);
    this.#sessions.set(client, { sequence, index });
    for (const [oldest, used] of this.#sessions) {
      if (this.#sessions.size <= this.#maxSessions) break;
      this.#sessions.delete(oldest);
      this.#expiredUpTo = used.index;
    }
    return callOf(sent.command);
  }

  #checkRefusal(number: number): void {
    const index = this.places.get(number);
    const answer = this.#refusals.get(number);
    if (index === undefined || answer === undefined) return;
    this.#stage.find("Answers Are True", `entry ${index} is committed, but ${answer}`);
  }
}

export function textOf(payload: Entry["payload"]): string {
  if (payload.kind === "configuration") return membersText(payload.configuration);
  return payload.kind === "command" ? payload.command : payload.kind;
}
