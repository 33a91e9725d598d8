/** What journals show of the assumptions under which `quorate prove` proves a cluster safe. */
import { type Event, type KernelConfig, lastIndex, type ServerId } from "../../../kernel/index.ts";
import { ASSUMPTIONS, type Assumption } from "../../../spec/statement/assumptions.ts";
import type { Host } from "./host.ts";
import { KeySet, keyOf } from "./key-set.ts";
import type { Observer, Transition } from "./replay.ts";
import {
  type AssumptionReport,
  type AuditFailure,
  failAssumption,
  type JournalPosition,
} from "./report.ts";

/** How much of the cluster's life an audit has read. */
export interface Coverage {
  /** Whether it replayed all steps of all members, from their first start on. */
  readonly isWhole: boolean;
  /** Whether a message arrived that may be from a part that is missing. */
  readonly hasUnprovenMessages: boolean;
  readonly failure: AuditFailure | null;
}

type Finding = Pick<AssumptionReport, "status" | "detail">;

const CHECKED = {
  founders: "all first starts are empty, and name the same founders or none",
  states: "the kernel reproduces each step from the one before",
  writes: "each report is of the oldest write, and each restart has all that was reported",
  messages: "the sender's journal has each of them",
  reads: "no name is repeated",
  timers: "no run has leases",
  drift: "no run has leases",
} as const;

const NOT_VISIBLE = {
  names: "a second process shows only by its messages, or if it shares the journal",
  order: "an early message shows only if a crash loses the write that it overtook",
  snapshots: "journals have the index, term and members of a snapshot, but not its bytes",
} as const;

/** The checks of assumptions that no other part of the audit makes. */
export class AssumptionFacts implements Observer {
  readonly #withLeases = new Set<ServerId>();
  readonly #untimed = new Set<ServerId>();
  readonly #restored = new Set<ServerId>();
  readonly #repeating = new Set<ServerId>();
  /** Two keys for each name: with one, millions of reads would hold a collision. */
  readonly #reads = [new KeySet(), new KeySet()];

  started({ server, run }: JournalPosition, config: KernelConfig, host: Host): void {
    if (config.leaseReads) this.#withLeases.add(server);
    if (config.leaseReads && config.minimumElectionTimeout === undefined) this.#untimed.add(server);
    if (run === 1 && isAsRestored(host)) this.#restored.add(server);
  }

  stepped({ event, effects, place }: Transition): void {
    if (!this.#isRepeatedRead(event, place)) return;
    // The kernel rejects a read whose name is still pending, so that repeat does no harm.
    const isRejected = effects.some((it) => it.kind === "reject" && it.reason === "repeated");
    if (isRejected) this.#repeating.add(place.server);
    else {
      const what = "an earlier read of this server had this name, and its answer may still arrive";
      failAssumption("reads", "Reads Have New Names", what, place, event);
    }
  }

  /** Without a replay it is not known whether the kernel rejected it. */
  skipped(event: Event, place: JournalPosition): void {
    if (this.#isRepeatedRead(event, place)) this.#repeating.add(place.server);
  }

  /** Remembers the name of a read. */
  #isRepeatedRead(event: Event, { server }: JournalPosition): boolean {
    if (event.kind !== "read") return false;
    const wereKnown = this.#reads.map((set, k) => {
      const { size } = set;
      set.add(keyOf(JSON.stringify([k, server, event.read])));
      return set.size === size;
    });
    return !wereKnown.includes(false);
  }

  report(coverage: Coverage): readonly AssumptionReport[] {
    return (Object.keys(ASSUMPTIONS) as Assumption[]).map((name) => {
      return { name, assumes: ASSUMPTIONS[name], ...this.#findingOf(name, coverage) };
    });
  }

  #findingOf(name: Assumption, { isWhole, hasUnprovenMessages, failure }: Coverage): Finding {
    if (failure?.assumption === name) return { status: "broken", detail: failure.message };
    if (name === "founders" && this.#restored.size > 0) {
      const detail = `${listOf(this.#restored)} began with a snapshot, as after a restore`;
      return { status: "outside", detail };
    }
    if (name === "timers" && this.#untimed.size > 0) {
      const detail = `${listOf(this.#untimed)} ran with leases and no minimumElectionTimeout`;
      return { status: "outside", detail };
    }
    if ((name === "timers" || name === "drift") && this.#withLeases.size > 0) {
      const detail = `${listOf(this.#withLeases)} ran with leases, and the audit reads no clock`;
      return { status: "not visible", detail };
    }
    if (name === "reads" && this.#repeating.size > 0) {
      const detail = `${listOf(this.#repeating)} repeated the name of a read`;
      return { status: "outside", detail };
    }
    if (name === "names" || name === "order" || name === "snapshots") {
      return { status: "not visible", detail: NOT_VISIBLE[name] };
    }
    if (isWhole && !(name === "messages" && hasUnprovenMessages)) {
      return { status: "checked", detail: CHECKED[name] };
    }
    return { status: "partly checked", detail: "the audit has not seen all of every journal" };
  }
}

function listOf(servers: ReadonlySet<ServerId>): string {
  return [...servers].join(", ");
}

/** Whether the disk is as `quorate restore` leaves it: a snapshot, and nothing after it. */
function isAsRestored({ disk: { currentTerm, votedFor, snapshot, log } }: Host): boolean {
  const isBare = votedFor === null && currentTerm === snapshot.lastTerm;
  return isBare && snapshot.lastIndex > 0 && lastIndex(log) === snapshot.lastIndex;
}
