/** Calls a user's function on fresh copies, and tests that they are as good as the originals. */
import { isEqual, isIdentical } from "../../search/canonical.ts";
import { type Outcome, outcomeOf, resultOf } from "../outcome.ts";
import { InexactCopyError, lockOf, ProtocolError } from "../plain-data.ts";
import { type Codec, objectsIn, pack } from "./pack.ts";
import { contentOf, type Fields, SHARED } from "./packed.ts";
import { type Substitute, Unpacker } from "./unpack.ts";

/** What a call needs to unpack its arguments, and to pack its result. */
export interface Copies {
  unpack(packed: unknown): unknown;
  pack(value: unknown, where: string): unknown;
}

/**
 * Random runs repeat so many calls of each function on the originals, and a sample of the others.
 */
const FIRST = 2000;
const ONE_IN = 16;

const COMMON_BYTES = "whose bytes another view or process has too: copy them with Uint8Array.from";
const COMMON_OBJECT =
  "which is one object in two places: another process or `restart` has it too. Create one for " +
  "each, or make it a process of its own";

interface Call<T> {
  readonly outcome: Outcome<T>;
  readonly unpacker: Unpacker;
  /** The packed arguments. */
  readonly args: readonly unknown[];
}

type Copied = readonly (readonly [copy: object, packed: object])[];

/** The calls of one function. */
export class CallsOnCopies {
  private readonly codec: Codec;
  private readonly keepsKeyOrder: boolean;
  private count = 0;

  constructor(codec: Codec, keepsKeyOrder: boolean) {
    this.codec = codec;
    this.keepsKeyOrder = keepsKeyOrder;
  }

  /** The packed result of `work`. @throws what it throws, or ProtocolError. */
  call<T>(work: (copies: Copies) => T): T {
    const call = this.attempt(work);
    const { outcome, unpacker } = call;
    if ("error" in outcome && outcome.error instanceof ProtocolError) throw outcome.error;
    const changed = unpacker.common.find((copy) => this.hasChanged(copy, unpacker));
    if (changed !== undefined) {
      const path = this.pathTo(unpacker.sources.get(changed), call);
      const isBytes = ArrayBuffer.isView(changed) || changed instanceof ArrayBuffer;
      throw new ProtocolError(`it changes ${path}, ${isBytes ? COMMON_BYTES : COMMON_OBJECT}`);
    }
    const withOriginals = this.copiesOfOriginals(unpacker);
    if (withOriginals.length === 0) return resultOf(outcome);
    this.refuseChangedConstants(call, withOriginals);
    this.count += 1;
    const isSkipped = this.codec.isForSampling && this.count > FIRST && this.count % ONE_IN !== 0;
    if (!isSkipped) this.compareWithOriginals(work, call, withOriginals);
    return resultOf(outcome);
  }

  private attempt<T>(work: (copies: Copies) => T, substitute?: Substitute): Call<T> {
    const { codec, keepsKeyOrder } = this;
    const unpacker = new Unpacker(codec, substitute);
    const { sources } = unpacker;
    const args: unknown[] = [];
    const copies: Copies = {
      unpack(packed) {
        args.push(packed);
        return unpacker.unpack(packed);
      },
      pack(value, where) {
        const step = where === "next" && substitute === undefined ? Symbol() : undefined;
        return pack(codec, value, where, { keepsKeyOrder, sources, step });
      },
    };
    return { outcome: outcomeOf(() => work(copies)), unpacker, args };
  }

  /** The copies for which the user's own object is known. */
  private copiesOfOriginals({ sources }: Unpacker): Copied {
    const copies: [object, object][] = [];
    for (const [copy, packed] of sources)
      if (this.codec.originals.has(packed)) copies.push([copy, packed]);
    return copies;
  }

  /** After `state.queue = EMPTY`, a real `state.queue.push` changes `EMPTY` for later steps. */
  private refuseChangedConstants(call: Call<unknown>, copies: Copied): void {
    const { originals, constants } = this.codec;
    for (const [copy, packed] of copies) {
      if (!constants.has(originals.get(packed) as object)) continue;
      if (!this.hasChanged(copy, call.unpacker)) continue;
      throw new ProtocolError(
        `it changes ${this.pathTo(packed, call)}, which an earlier step took from an outer ` +
          "variable: let that step create a new object",
      );
    }
  }

  private hasChanged(copy: object, { sources }: Unpacker): boolean {
    const { codec, keepsKeyOrder } = this;
    const before = sources.get(copy);
    try {
      const now = pack(codec, copy, "", { keepsKeyOrder, sources });
      if (now === before || (now as Fields)[SHARED] === before) return false;
      // Contract checks reorder packed keys, so `before` too must be as `pack` writes it.
      const fresh = pack(codec, new Unpacker(codec).unpack(before), "");
      return !isIdentical(contentOf(now), contentOf(fresh));
    } catch {
      return true;
    }
  }

  /**
   * `state.phase === IDLE` is false of a copy, and a WeakMap knows no copy. So the call is repeated
   * with the user's own objects in the place of those copies that it left unchanged.
   */
  private compareWithOriginals<T>(
    work: (copies: Copies) => T,
    call: Call<T>,
    copies: Copied,
  ): void {
    const { originals } = this.codec;
    // A call that freezes its copies must not freeze the originals.
    if (call.unpacker.hasNewLocks) return;
    const kept = new Set(copies.map(([, packed]) => packed));
    for (const [copy, packed] of copies) {
      const isLockedAlike = lockOf(copy) === lockOf(originals.get(packed) as object);
      if (!isLockedAlike || this.hasChanged(copy, call.unpacker)) kept.delete(packed);
    }
    const differs = (substitute: Substitute): boolean =>
      !isAlike(this.attempt(work, substitute).outcome, call.outcome);
    const differsWith = (some: ReadonlySet<object>): boolean =>
      differs((copy, packed) => (some.has(packed) && originals.get(packed)) || copy);
    if (kept.size === 0 || !differsWith(kept)) return;
    // A frozen original rejects even a write that changes nothing. That is no fault of the copy.
    const isFrozen = (it: object): boolean => kept.has(it) && Object.isFrozen(originals.get(it));
    if (differs((copy, packed) => (isFrozen(packed) ? Object.freeze(copy) : copy))) return;
    const culprit = [...kept].find((packed) => differsWith(new Set([packed])));
    throw new InexactCopyError(
      `it is not deterministic on a copy of ${this.pathTo(culprit, call)}. Compare objects by a ` +
        "field and not with ===, and keep no data in a WeakMap or an outer variable",
    );
  }

  private pathTo(packed: object | undefined, { args }: Call<unknown>): string {
    const unpacker = new Unpacker(this.codec);
    const paths = args.flatMap((it) => [...objectsIn(this.codec, unpacker.unpack(it), "")]);
    const path = paths.find(([copy]) => packed && unpacker.sources.get(copy) === packed)?.[1];
    return path ? `the field ${path.replace(/^\./, "")}` : "its argument";
  }
}

function isAlike(one: Outcome<unknown>, other: Outcome<unknown>): boolean {
  if ("error" in one || "error" in other) return "error" in one && "error" in other;
  return (
    isEqual(one.result, other.result) || isEqual(contentOf(one.result), contentOf(other.result))
  );
}
