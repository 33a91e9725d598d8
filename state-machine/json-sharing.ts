/**
 * Finds the objects that a state has in several places. The default snapshot writes such an object
 * at its first place, and a *back reference* at each later one.
 *
 * The exception is a frozen `[]` or `{}`. That is usually a constant of the program, which `apply`
 * recognises by `===` and replaces before it adds an item. No restored object is that constant, so
 * `apply` will add the item in place, and each place needs its own copy. Only a Map or a Set that
 * finds the object by its identity makes it keep that identity.
 */
import { BACK_REFERENCE, FROZEN, kindOf, SHARED } from "./json-kinds.ts";
import { SeenObjects } from "./seen-objects.ts";

/** The label of a shared object whose first place has no letter yet. */
const UNNUMBERED = -1;
/** In the form `values`, an object with at most so many parts at all depths is copied. */
const MAX_COPIED_PARTS = 1000;

export class Sharing {
  /** Whether the text needs a back reference. */
  hasReferences = false;
  readonly #seen = new SeenObjects();
  readonly #repeatedConstants = new SeenObjects();
  readonly #constantKeys = new SeenObjects();
  readonly #isByValue: boolean;
  #labels = 0;

  /** `isByValue`: the text has the form `values` of `snapshot-form.ts`. */
  constructor(isByValue: boolean) {
    this.#isByValue = isByValue;
  }

  /** Call it once for each place of an object. Says whether to write a back reference there. */
  isRepeated(value: object): boolean {
    if (this.#seen.add(value)) return false;
    if (this.#seen.labelOf(value) !== undefined) return true;
    if (this.#isByValue && this.#isSmall(value)) return false;
    if (isEmptyConstant(value) && !this.#constantKeys.has(value)) {
      this.#repeatedConstants.add(value);
      return false;
    }
    this.#share(value);
    return true;
  }

  /** `value` is a key of a Map or a member of a Set. */
  noteKey(value: object): void {
    if (!isEmptyConstant(value)) return;
    this.#constantKeys.add(value);
    if (this.#repeatedConstants.has(value)) this.#share(value);
  }

  isShared(value: object): boolean {
    return this.#seen.labelOf(value) !== undefined;
  }

  /**
   * What the last line has for the next place of `value`, which is shared, or is a part of a
   * frozen object that is. If `value` is frozen, it comes back frozen. Otherwise a program that
   * copies only frozen objects before a change would change it in all its places.
   */
  marked(letter: string, value: object): string {
    const label = this.#seen.labelOf(value);
    if (label !== undefined && label !== UNNUMBERED) return BACK_REFERENCE + label;
    const frozen = Object.isFrozen(value) && !this.#isByValue ? FROZEN : "";
    if (label === undefined) return letter + frozen;
    this.#seen.label(value, this.#labels++);
    return letter + SHARED + frozen;
  }

  #isSmall(value: object): boolean {
    const owners = [value];
    let left = MAX_COPIED_PARTS;
    for (const owner of owners) {
      for (const part of kindOf(owner)?.itemsOf?.(owner as never) ?? Object.values(owner)) {
        if (--left < 0) return false;
        if (typeof part !== "object" || part === null) continue;
        // This only ends the walk sooner.
        if (part === value || this.isShared(part)) return false;
        owners.push(part);
      }
    }
    return true;
  }

  #share(value: object): void {
    this.hasReferences = true;
    this.#seen.label(value, UNNUMBERED);
  }
}

function isEmptyConstant(value: object): boolean {
  if (!Object.isFrozen(value)) return false;
  if (Array.isArray(value)) return value.length === 0;
  return Object.getPrototypeOf(value) === Object.prototype && Object.keys(value).length === 0;
}
