/** A set of objects without V8's limit of 2^24 members, in which some objects have a label. */

/** A Set blocks the event loop while it grows, for a time that is proportional to its size. */
const MAX_SHARD_SIZE = 1 << 20;

interface Shard {
  readonly members: Set<object>;
  /** Only of `members`, so this Map is never larger. */
  readonly labels: Map<object, number>;
}

export class SeenObjects {
  #latest: Shard = { members: new Set(), labels: new Map() };
  readonly #full: Shard[] = [];

  /** Adds `value`, and says whether it was missing. */
  add(value: object): boolean {
    for (const { members } of this.#full) if (members.has(value)) return false;
    const { members } = this.#latest;
    const { size } = members;
    if (members.add(value).size === MAX_SHARD_SIZE) {
      this.#full.push(this.#latest);
      this.#latest = { members: new Set(), labels: new Map() };
    }
    return members.size > size;
  }

  has(value: object): boolean {
    return this.#shardOf(value).members.has(value);
  }

  /** `value` must have been added. */
  label(value: object, label: number): void {
    this.#shardOf(value).labels.set(value, label);
  }

  labelOf(value: object): number | undefined {
    return this.#shardOf(value).labels.get(value);
  }

  #shardOf(value: object): Shard {
    for (const shard of this.#full) if (shard.members.has(value)) return shard;
    return this.#latest;
  }
}
