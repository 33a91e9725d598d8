/**
 * Numbers in the loop's own memory. Nothing is ever freed, so what a list held before it grew can
 * still be read at the old address.
 */
import { UNKNOWN } from "../layout.ts";

/** Addresses have 32 bits, and would begin again at 4 GiB. */
const MAX_BYTES: u64 = u64(3) << 30;
let allocated: u64 = 0;

/** The address of so many zeros. Ends the search with an error where there is no room. */
export function allocate(bytes: u64): usize {
  allocated += bytes;
  if (allocated > MAX_BYTES) abort();
  return heap.alloc(usize(bytes));
}

/** A growing list of 32-bit numbers. An index beyond its end stops the search with an error. */
@unmanaged
export class List {
  start: usize = 0;
  length: i32 = 0;
  private room: i32 = 0;

  /** Where number `i` is. */
  @inline address(i: i32): usize {
    if (u32(i) >= u32(this.length)) unreachable();
    return this.start + 4 * usize(i);
  }

  @inline at(i: i32): i32 {
    return load<i32>(this.address(i));
  }

  @inline set(i: i32, value: i32): void {
    store<i32>(this.address(i), value);
  }

  @inline push(value: i32): void {
    store<i32>(this.extend(1), value);
  }

  /** Makes the list longer by `count` numbers, and gives their address. */
  @inline extend(count: i32): usize {
    const end = this.reserve(count);
    this.length += count;
    return end;
  }

  /** Makes room for `count` numbers behind the end, and gives their address. */
  @inline reserve(count: i32): usize {
    if (this.length + count > this.room) this.grow(count);
    return this.start + 4 * usize(this.length);
  }

  /** Adds `value` until there are `length` numbers. */
  padTo(length: i32, value: i32): void {
    while (this.length < length) this.push(value);
  }

  private grow(count: i32): void {
    const old = this.start;
    this.room = max(this.length + count, 2 * this.room);
    this.start = allocate(4 * u64(this.room));
    memory.copy(this.start, old, 4 * usize(this.length));
  }
}

/** A place of `Answers`. `question` is 0 while it is free. */
@unmanaged
class Answer {
  question: u64;
  answer: i32;
}

/** The answers to one kind of question about two ids: a hash table. */
@unmanaged
export class Answers {
  private bits: i32 = 4;
  private size: i32 = 0;
  private start: usize = allocate(offsetof<Answer>() << 4);

  /** The answer, or `UNKNOWN`. */
  @inline get(a: i32, b: i32): i32 {
    const place = this.find(questionOf(a, b));
    return place.question === 0 ? UNKNOWN : place.answer;
  }

  /** Keeps an answer unless it is `UNKNOWN`, and returns it. */
  keep(a: i32, b: i32, answer: i32): i32 {
    if (answer === UNKNOWN) return answer;
    if (3 * ++this.size > 1 << this.bits) this.grow();
    this.put(questionOf(a, b), answer);
    return answer;
  }

  @inline private find(question: u64): Answer {
    let i = hashOf(question, this.bits);
    let place = answerAt(this.start, i);
    while (place.question !== question && place.question !== 0) {
      i = (i + 1) & ((1 << this.bits) - 1);
      place = answerAt(this.start, i);
    }
    return place;
  }

  private put(question: u64, answer: i32): void {
    const place = this.find(question);
    place.question = question;
    place.answer = answer;
  }

  private grow(): void {
    const old = this.start;
    const places = 1 << this.bits++;
    this.start = allocate(offsetof<Answer>() << this.bits);
    for (let i = 0; i < places; i++) {
      const place = answerAt(old, i);
      if (place.question !== 0) this.put(place.question, place.answer);
    }
  }
}

function questionOf(a: i32, b: i32): u64 {
  return (u64(u32(a + 1)) << 32) | u64(u32(b));
}

function answerAt(start: usize, i: i32): Answer {
  return changetype<Answer>(start + offsetof<Answer>() * usize(i));
}

/** 2^64 divided by the golden ratio (Knuth, volume 3, section 6.4). */
export const GOLDEN: u64 = (u64(0x9e3779b9) << 32) | 0x7f4a7c15;

/** Spreads keys over numbers of so many bits. */
export function hashOf(key: u64, bits: i32): i32 {
  return i32((key * GOLDEN) >> u64(64 - bits));
}
