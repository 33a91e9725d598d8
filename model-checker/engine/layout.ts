/** The numeric encoding of moves and states, shared with the loop in `assembly/`. */

/** No packet, index or position. */
export const NONE = -1;
/** A memoised result that is not computed yet. */
export const UNKNOWN = -2;
/** The change that changes nothing. */
export const NO_CHANGE = 0;
/** In place of an auxiliary state: the change is disabled. */
export const IMPOSSIBLE = -1;
/** The empty set of properties. */
export const EMPTY_SET = 0;

/** The columns of a slot: entries `slot * WIDTH + column` of `cells`. */
export const WIDTH = 12;
/** The position of the process that moves, and its next local state. */
export const ACTOR = 0;
export const TO = 1;
/** Its change of the auxiliary state: normally, and if the delivery is a duplication. */
export const CHANGE = 2;
export const CHANGE_AGAIN = 3;
/** Where in `sent` its messages start, how many there are, and their Bloom filter. */
export const SENT_FROM = 4;
export const SENT_COUNT = 5;
export const SENT_BITS = 6;
/** The message that arrives, or -1; its bit. */
export const ARRIVES = 7;
export const ARRIVES_BIT = 8;
/** The set of step properties that it triggers. */
export const TRIGGERED = 9;
/** Its rank in the partial-order reduction; invariant under permutations. */
export const ORDER = 10;
/** The index in `quotes` of the messages that must have been sent; 0: none. */
export const QUOTES = 11;

/** In place of a slot: the delivery is disabled; the message is dead. */
export const NO_MOVE = -1;
export const DROPPED = -3;
/** In place of a slot: a message is lost. */
export const LOSS = -1;

/**
 * A state is a record: the slot that led here, how many packets that added, how many the parent
 * had, how many there are, the auxiliary state, then all processes, then all packets.
 */
export const LAST = 0;
export const COUNT = 3;
export const AUXILIARY = 4;
export const HEAD = 5;
/** Numbers in a piece of the frontier. Threads share a depth piece by piece. */
export const PIECE = 1 << 13;

/** The columns of an item of the evaluation queue: where it was found, after how many steps. */
export const PARENT = 0;
export const ORDINAL = 1;
export const GENERATED = 2;
/** The triggered set of a step; the auxiliary state of a state, followed by its processes. */
export const SET = 3;
export const ITEM_AUXILIARY = 4;
/** In place of an auxiliary state: the item is a step. */
export const STEP = -1;
