/**
 * The search of a user's protocol. It ends where a function is not what it must be, and notices
 * when equal messages pile up without end.
 */

import type { Packet, ProtocolBounds } from "../protocol/protocol.ts";
import { mergesEqual } from "../protocol/reference-model.ts";
import type { CheckedProtocol } from "./checked-protocol.ts";
import { ProtocolSearch, type SearchOptions } from "./protocol-search.ts";
import { noteOnReductions } from "./reduction-note.ts";

/** How far a search has come. */
interface Extent {
  readonly depth: number;
  readonly distinct: number;
}

/** A search first asks here whether it is infinite, and then at twice the size. */
const FIRST_LOOK: Extent = { depth: 32, distinct: 125_000 };
/** An infinite search goes on up to here, since it may find a violation. */
const LAST_LOOK: Extent = { depth: 256, distinct: 2_000_000 };

/** Equal messages pile up, so there are infinitely many states. */
export interface PileUp {
  readonly packet: Packet<unknown>;
  /** Whether every `always` holds on the network `again`, which covers any number of copies. */
  readonly isCovered: boolean;
}

/** A search in progress. */
export class CheckedSearch extends ProtocolSearch {
  pileUp: PileUp | null = null;
  /** Whether the search ended before its states did, because these are infinitely many. */
  isAbandoned = false;
  private readonly watched: CheckedProtocol;
  private readonly holdsOnAgain: () => Promise<boolean>;
  private readonly wantsReductions: boolean;
  private readonly hasLimit: boolean;
  /** Why reductions are off, as it looked when they were given up; or null. */
  private finalNote: string | null = null;
  private nextLook = Number.POSITIVE_INFINITY;

  constructor(
    watched: CheckedProtocol,
    bounds: ProtocolBounds,
    options: SearchOptions & { readonly maxStates?: number },
    holdsOnAgain: () => Promise<boolean>,
  ) {
    super(watched.protocol, bounds, { ...options, judgesAgain: true });
    this.watched = watched;
    this.holdsOnAgain = holdsOnAgain;
    this.wantsReductions = options.reduce !== false;
    this.hasLimit = options.maxStates !== undefined;
    if (bounds.network === "fifo" || mergesEqual(bounds) || bounds.messages !== undefined) return;
    this.lastDepth = FIRST_LOOK.depth;
    this.nextLook = FIRST_LOOK.distinct;
  }

  /** Why reductions are off, or null. */
  get reductionNote(): string | null {
    return this.finalNote ?? (this.wantsReductions ? noteOnReductions(this) : null);
  }

  override async expandSome(count: number): Promise<boolean> {
    const isMore = await super.expandSome(count);
    const { fault } = this.watched.watch;
    if (fault !== null) throw fault;
    if (!this.isClosing) this.finalNote ??= this.reductionNote;
    if (!isMore || this.queue === 0) return isMore;
    if (this.depth >= this.lastDepth || this.distinct >= this.nextLook) await this.look();
    this.isAbandoned = this.pileUp !== null && (this.isDecidedOnAgain || this.hasSeenEnough);
    return !this.isAbandoned;
  }

  private async look(): Promise<void> {
    while (this.lastDepth <= this.depth) this.lastDepth *= 2;
    while (this.nextLook <= this.distinct) this.nextLook *= 2;
    const packet = this.pileUp === null ? this.pumped() : null;
    if (packet !== null) this.pileUp = { packet, isCovered: await this.holdsOnAgain() };
  }

  /** Whether more states could change no answer to `always` or `sometimes`. */
  get isDecidedOnAgain(): boolean {
    return this.pileUp?.isCovered === true && this.unreached().length === 0;
  }

  private get hasSeenEnough(): boolean {
    return !this.hasLimit && (this.depth >= LAST_LOOK.depth || this.distinct >= LAST_LOOK.distinct);
  }
}
