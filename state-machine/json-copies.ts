/**
 * The default snapshot while a member of the cluster runs 0.10.0, which reads no back reference.
 * Each place of a shared object then gets a copy, as that release writes it. A state of plain JSON
 * is not checked. Any other is refused unless its shared objects are *constants*.
 */
import { DATE, type Kind, MAP, SET } from "./json-kinds.ts";
import { SeenObjects } from "./seen-objects.ts";

export const UNTIL_UPGRADED = "A snapshot keeps that only once no member runs quorate 0.10.0";

/** A large snapshot may have so many copies for each field, item or entry that is in memory. */
const MAX_COPIES = 100;
const LARGE = 1 << 20;

export class CopyCheck {
  readonly #isImmutable: boolean;
  readonly #seen = new SeenObjects();
  readonly #keys = new SeenObjects();
  /** The fields, items and entries of the objects in `#seen`. */
  #seenSize = 0;
  /** How often an object that is not frozen was written again. */
  #copies = 0;

  constructor(isImmutable: boolean) {
    this.#isImmutable = isImmutable;
  }

  /** Call it once for each place of an object. `isKey`: a Map or a Set finds it by identity. */
  allows(value: object, kind: Kind, size: number, isKey: boolean): boolean {
    if (this.#seen.add(value)) {
      this.#seenSize += kind === MAP || kind === SET ? (value as Set<unknown>).size : size;
      if (isKey) this.#keys.add(value);
      return true;
    }
    if (isKey || this.#keys.has(value)) return false;
    if (kind === DATE) return true;
    // Freezing does not protect the contents of a Map or a Set.
    if (Object.isFrozen(value)) return this.#isImmutable || kind.itemsOf === undefined;
    // If each state keeps all earlier states, the text doubles with each command.
    return this.#isImmutable && ++this.#copies < Math.max(LARGE, MAX_COPIES * this.#seenSize);
  }
}
