/** Validates inbound messages: their shape, sender, receiver and term. */
import { type Message, type ServerId, validateMessage } from "../../kernel/index.ts";
import type { Settings } from "./settings.ts";

/** Why a message was refused, as the name of a counter. */
export type Refusal = "malformed" | "wrong_sender" | "wrong_receiver" | "term_jump";

/** Tracks the highest term of the messages that were admitted or sent. */
export class MessageFilter {
  private readonly settings: Settings;
  private highestTerm = 0;

  constructor(settings: Settings) {
    this.settings = settings;
  }

  /** A message of this term was sent, so answers may have this term too. */
  sent(term: number): void {
    if (term > this.highestTerm) this.highestTerm = term;
  }

  /** The message that `value` is, if `peer` may send it on its connection. */
  admit(value: unknown, peer: ServerId): Message | Refusal {
    // The kernel checks messages too. But the host journals and stores them before that.
    if (validateMessage(value) !== null) return "malformed";
    const message = value as Message;
    const { id, limits } = this.settings;
    if (message.from !== peer) return "wrong_sender";
    if (message.to !== id) return "wrong_receiver";
    if (message.term - this.highestTerm > limits.maxTermJump) return "term_jump";
    this.sent(message.term);
    return message;
  }
}
