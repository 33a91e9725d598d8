/** Makes a state of the JSON of a default snapshot and the letters of its last line. */
import { BACK_REFERENCE, FROZEN, KINDS, type Kind, PLAIN, SHARED } from "./json-kinds.ts";

type Fields = Record<string | number, unknown>;
type Place = readonly [owner: Fields, key: string | number];

const BY_LETTER = new Map<string | undefined, Kind>(KINDS.map((it) => [it.letter, it]));

/**
 * Replaces the stand-ins in `parsed`. `letters` has one letter for each of its objects and arrays,
 * in the order in which they begin in the text.
 */
export function revived(parsed: unknown, letters: string): unknown {
  const root = { parsed };
  const line = new LastLine(letters);
  const pending: Place[] = [[root, "parsed"]];
  for (let place = pending.pop(); place !== undefined; place = pending.pop()) {
    const value = valueAt(place) as Fields;
    line.read(place);
    const keys = Array.isArray(value) ? [...value.keys()] : Object.keys(value);
    for (const key of keys.reverse()) {
      if (typeof value[key] === "object" && value[key] !== null) pending.push([value, key]);
    }
  }
  if (!line.isRead) throw new TypeError("its last line has too many letters");
  revive(line);
  return root.parsed;
}

function revive({ standIns, references, frozen }: LastLine): void {
  const collections: (readonly [Kind, empty: never, items: never])[] = [];
  // In reverse order, the time of an invalid Date is revived before the Date takes it.
  for (const [[owner, key], kind] of standIns.reverse()) {
    const standIn = owner[key] as never;
    owner[key] = kind.revive(standIn);
    if (kind.fill) collections.push([kind, owner[key] as never, standIn]);
  }
  for (const [[owner, key], first] of references) owner[key] = valueAt(first);
  // A Map or a Set is filled last, because it may contain a back reference, even to itself.
  for (const [kind, empty, items] of collections) kind.fill?.(empty, items);
  for (const place of frozen) Object.freeze(valueAt(place));
}

function valueAt([owner, key]: Place): unknown {
  return owner[key];
}

/** Reads the letters, and collects the places that they give a meaning. */
class LastLine {
  readonly standIns: (readonly [Place, Kind])[] = [];
  readonly references: (readonly [Place, first: Place])[] = [];
  readonly frozen: Place[] = [];
  /** The first place of each shared object, by its label. */
  readonly #shared: Place[] = [];
  readonly #letters: string;
  readonly #label = /\d+/y;
  #at = 0;

  constructor(letters: string) {
    this.#letters = letters;
  }

  get isRead(): boolean {
    return this.#at === this.#letters.length;
  }

  /** Reads the letter and the marks of the next object or array, which is at `place`. */
  read(place: Place): void {
    if (this.#takes(BACK_REFERENCE)) return void this.references.push([place, this.#target()]);
    const kind = BY_LETTER.get(this.#letters[this.#at++]);
    if (kind === undefined || (kind.itemsOf && !Array.isArray(valueAt(place)))) this.#fail();
    if (kind !== PLAIN) this.standIns.push([place, kind]);
    if (this.#takes(SHARED)) this.#shared.push(place);
    if (this.#takes(FROZEN)) this.frozen.push(place);
  }

  #target(): Place {
    this.#label.lastIndex = this.#at;
    const [digits] = this.#label.exec(this.#letters) ?? this.#fail();
    this.#at += digits.length;
    return this.#shared[Number(digits)] ?? this.#fail();
  }

  #takes(mark: string): boolean {
    if (this.#letters[this.#at] !== mark) return false;
    this.#at++;
    return true;
  }

  #fail(): never {
    throw new TypeError(`letter ${this.#at} of its last line does not fit its value`);
  }
}
