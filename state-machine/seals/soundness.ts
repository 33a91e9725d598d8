/** What follows from each comparison of a server's seal: whether it serves, and its alarms. */
import type { LogIndex } from "../../kernel/index.ts";
import {
  type Fault,
  type Finding,
  mendedAlarm,
  NOT_REBUILT,
  oldDifferenceText,
  otherTextAlarm,
  REBUILT,
  type Remedies,
  readerAlarm,
  refusalText,
  replayedTextAlarm,
} from "./advice.ts";
import type { Judgement } from "./attendance.ts";
import type { SealRecord } from "./record.ts";
import { type Likeness, likenessOf, type Seal } from "./seal.ts";
import type { Sealer } from "./sealer.ts";
import type { Standing } from "./votes.ts";

/** What a server must do about a verdict, beside refusing. */
export type Duty = "rebuild" | "snapshot" | undefined;

/** A difference for which a server does not refuse. */
interface Doubt {
  readonly text: string;
  readonly from: string;
}

export class Soundness {
  record: SealRecord;
  /** The last command that it has applied as the leader. */
  ledAt: LogIndex = 0;
  /** Up to this entry, a majority has its results. */
  sharedUpTo: LogIndex = 0;
  readonly #kind: Sealer<never>["kind"];
  readonly #remedies: Remedies;
  /** Why it refuses. */
  #fault: Fault | undefined;
  #doubt: Doubt | undefined;
  /** These last until a restart, because their causes are still in the program. */
  #replayAlarm: string | undefined;
  #rebuiltAlarm: string | undefined;
  #hasRebuilt = false;
  #hasReplayed = false;
  /** Where the next range must begin to continue a pass in which all were equal. */
  #pass = "";

  constructor(record: SealRecord, kind: Sealer<never>["kind"], remedies: Remedies) {
    this.record = record;
    this.#kind = kind;
    this.#remedies = remedies;
    this.#fault = record.fault;
  }

  get standing(): Standing {
    if (this.#fault?.from === "stored") return "unreplayed";
    return this.record.fault ? "outvoted" : "sound";
  }

  get refusal(): string | undefined {
    return this.#fault && refusalText(this.#fault, this.#remedies);
  }

  get alarms(): readonly string[] {
    return [this.#doubt?.text, this.#replayAlarm, this.#rebuiltAlarm].filter(
      (it) => it !== undefined,
    );
  }

  /** The range in which it differs from a seal that stood; "" if there are no ranges. */
  get disputes(): string | undefined {
    return this.standing === "sound" ? this.#doubt?.from : (this.record.seal?.from ?? "");
  }

  get hasLed(): boolean {
    return this.ledAt > this.sharedUpTo || this.record.hasOwnResults === true;
  }

  get isOld(): boolean {
    return this.record.trust === "old";
  }

  /** Keeps a seal of its own for the next replay. */
  made(seal: Seal): void {
    if (this.standing === "sound") this.record = { ...this.record, seal };
  }

  /** The replay after a start has reached the stored seal. */
  replayed(likeness: Likeness): void {
    const { seal, fault } = this.record;
    if (likeness.kind === "unknown" || seal === undefined) return;
    if (likeness.kind !== "differs") {
      if (likeness.kind === "alike" && likeness.hasSameFormat && !fault)
        this.#replayAlarm = replayedTextAlarm(seal.at);
      this.#hasReplayed ||= likeness.kind === "equal";
      return this.clear();
    }
    if (fault) return;
    const found = { at: seal.at, what: likeness.what, from: "stored" } as const;
    if (this.isOld) this.#replayAlarm = oldDifferenceText(found, this.#remedies);
    else this.#fault = found;
  }

  /** It is the only voter, so no majority can ever agree with it. */
  isAlone(): void {
    if (this.#hasReplayed) this.#trust("agreed");
  }

  /** A server that joins such a cluster shares its old differences. */
  followsOldLeader(): void {
    if (this.record.trust === "new") this.#trust("old");
  }

  /** Compares its own seal with the one that stands. */
  judge({ own, verdict: { seal, by }, isOld }: Judgement, hasPeers: boolean): Duty {
    const likeness = likenessOf(own, seal);
    const from = seal.from ?? "";
    if (likeness.kind === "unknown") return undefined;
    if (by === "pardon" && likeness.kind !== "equal") return undefined;
    // A release without seals has stopped a server for its `digest` too.
    const binds = (!isOld && !this.isOld) || (this.#kind === "digest" && by !== "leader");
    if (likeness.kind === "differs") {
      this.#pass = "";
      const source = by === "leader" ? by : "majority";
      const fault = {
        at: seal.at,
        what: likeness.what,
        from: source,
        hasLed: this.hasLed,
      } as const;
      if (binds) return this.#outvoted(seal, fault);
      this.#doubt ??= { text: oldDifferenceText(fault, this.#remedies), from };
      return undefined;
    }
    if (by !== "leader") {
      this.sharedUpTo = seal.at;
      this.noteOwnResults(false);
    }
    if (likeness.kind === "alike") {
      if (likeness.hasSameFormat) this.#doubt ??= { text: otherTextAlarm(seal.at), from };
      return undefined;
    }
    if (this.disputes === from) this.clear();
    if (by === "majority" && hasPeers && (from === "" || from === this.#pass)) {
      this.#pass = seal.next ?? "";
      if (this.#pass === "") this.#trust("agreed");
    }
    // No majority has this state, so its memory may hold the only copy of a result.
    if (!binds || by !== "leader") return undefined;
    this.noteOwnResults(true);
    return "snapshot";
  }

  noteOwnResults(hasAny: boolean): void {
    const hasOwnResults = hasAny || undefined;
    if (this.record.hasOwnResults !== hasOwnResults)
      this.record = { ...this.record, hasOwnResults };
  }

  /** A reader has changed the state. */
  changedOutside(finding: Finding): Duty {
    if (!this.isOld && this.standing === "sound") return "rebuild";
    this.#rebuiltAlarm ??= readerAlarm(finding, "It goes on with that state");
    return undefined;
  }

  /** A rebuild has ended. `reader` is what caused it, if a verdict did not. */
  rebuilt(isMended: boolean, reader: Finding | undefined): void {
    const { fault } = this.record;
    if (reader) this.#rebuiltAlarm ??= readerAlarm(reader, isMended ? REBUILT : NOT_REBUILT);
    else if (!isMended) this.#fault = fault;
    else if (fault) {
      this.#rebuiltAlarm ??= mendedAlarm(fault);
      this.clear();
    }
  }

  /** Its state is that of the others again. */
  clear(): void {
    const { format, trust } = this.record;
    if (this.standing !== "sound") this.record = { format, trust };
    this.#fault = this.#doubt = undefined;
    this.#hasRebuilt = false;
  }

  #outvoted(seal: Seal, fault: Fault): Duty {
    const { standing } = this;
    if (standing === "unreplayed") return undefined;
    const mayRebuild = fault.from === "majority" && this.#kind !== "ranges" && !this.#hasRebuilt;
    if (standing === "outvoted" && !mayRebuild) return undefined;
    this.record = { ...this.record, seal, fault };
    this.#doubt = undefined;
    this.#hasRebuilt ||= mayRebuild;
    if (mayRebuild) return "rebuild";
    this.#fault = fault;
    // An earlier leader has acknowledged results too.
    return fault.from === "leader" && this.hasLed ? "snapshot" : undefined;
  }

  #trust(trust: SealRecord["trust"]): void {
    if (this.record.trust !== trust) this.record = { ...this.record, trust };
  }
}
