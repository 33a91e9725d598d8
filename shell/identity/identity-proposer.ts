/** Connects the admission controller with the log: a leader proposes the identity records. */
import {
  configurationOf,
  type Entry,
  isVoter,
  type LogIndex,
  lastIndex,
  type ServerId,
  type State,
  type Term,
} from "../../kernel/index.ts";
import type { IdentityRecords } from "../interfaces/admission.ts";
import { type IdentityRecord, recordCommand, recordOf } from "./record.ts";

/** The members of `AdmissionController` that concern records. */
interface RecordKeeper {
  readonly clusterId: string | undefined;
  applied(record: IdentityRecord): void;
  due(isCaughtUp: boolean): IdentityRecord | null;
}

export class IdentityProposer implements IdentityRecords {
  readonly #admission: RecordKeeper;
  /** The record that this leader has proposed last. One is in flight at a time. */
  #proposed: { readonly index: LogIndex; readonly term: Term; readonly id?: string | undefined } = {
    index: 0,
    term: 0,
  };
  #applied: { readonly index: LogIndex; readonly term: Term } = { index: 0, term: 0 };

  constructor(admission: RecordKeeper) {
    this.#admission = admission;
  }

  applied(entry: Entry): void {
    this.#applied = entry;
    const record = entry.payload.kind === "command" ? recordOf(entry.payload.command) : null;
    // A ledger record has the form of an identity record, but must not give a cluster its id: in a
    // cluster that has none, its `id` is only a placeholder.
    const isVoid = record?.ledger !== undefined && this.#admission.clusterId === undefined;
    if (record !== null && !isVoid) this.#admission.applied(record);
  }

  clusterIdIn(term: Term): string | undefined {
    const proposed = this.#proposed.term === term ? this.#proposed.id : undefined;
    return this.#admission.clusterId ?? proposed;
  }

  register(state: State, propose: (command: string) => boolean): void {
    const { role, currentTerm: term, log } = state;
    if (role.kind !== "leader" || role.transferTo !== null) return;
    if (this.#proposed.term === term && this.#proposed.index > this.#applied.index) return;
    const record = this.#admission.due(this.#applied.term === term);
    if (record === null) return;
    // After a refusal, the next attempt waits until the log has moved on.
    const isTaken = propose(recordCommand(record));
    const index = (isTaken ? lastIndex(log) : this.#applied.index) + 1;
    this.#proposed = { index, term, id: isTaken ? record.id : undefined };
  }

  /**
   * The wait puts a voter's record into the log before the entry that makes it a voter, so a server
   * that has this entry also knows the voter's directory.
   */
  mustWait(state: State, voters: readonly ServerId[]): boolean {
    if (state.role.kind !== "leader") return false;
    const due = this.#admission.due(this.#applied.term === state.currentTerm)?.incarnations ?? {};
    return voters.some((id) => Object.hasOwn(due, id) && !isVoter(configurationOf(state), id));
  }
}
