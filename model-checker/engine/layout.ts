/** How the engine writes things as numbers. The loop in `assembly/` reads this file, too. */

/** In place of a packet, a place or a position: there is none. */
export const NONE = -1;
/** In place of an answer: nobody has given it yet. */
export const UNKNOWN = -2;
/** The change that changes nothing. */
export const NO_CHANGE = 0;
/** In place of surroundings: the change is not possible in these. */
export const IMPOSSIBLE = -1;
/** The set of no properties. */
export const NOTHING = 0;

/** The columns of a slot: entries `slot * WIDTH + column` of `cells`. */
export const WIDTH = 12;
/** The position of the process that moves, and what it is afterwards. */
export const MOVER = 0;
export const TO = 1;
/** What it changes around the processes, and what it does if its message stays in flight. */
export const CHANGE = 2;
export const CHANGE_AGAIN = 3;
/** Where in `sent` its messages start, how many there are, and a bit for each. */
export const SENT_FROM = 4;
export const SENT_COUNT = 5;
export const SENT_BITS = 6;
/** The message that arrives, or -1; its bit. */
export const ARRIVES = 7;
export const ARRIVES_BIT = 8;
/** What matters of it to properties over steps. */
export const MATTERS = 9;
/** A number that no renaming changes. */
export const ORDER = 10;
/** Which of `quotes` must have been sent before; 0: nothing. */
export const QUOTES = 11;

/** In place of a slot: this message cannot arrive here; nobody will react to it any more. */
export const NO_MOVE = -1;
export const DROPPED = -3;
/** In place of a slot: a message is lost. */
export const LOSS = -1;

/**
 * A state is a record: the slot that led here, how many packets that added, how many the parent
 * had, how many there are, the surroundings, then all processes, then all packets.
 */
export const LAST = 0;
export const COUNT = 3;
export const SURROUNDINGS = 4;
export const HEAD = 5;
/** Numbers in a piece of the frontier. Threads share a depth piece by piece. */
export const PIECE = 1 << 13;

/** The columns of an item of evidence: where it was met, and how many steps there were up to it. */
export const PARENT = 0;
export const ORDINAL = 1;
export const GENERATED = 2;
/** What matters of a step, and of a state: its surroundings, with the processes behind them. */
export const SET = 3;
export const AROUND = 4;
/** In place of surroundings: the item is a step. */
export const STEP = -1;
