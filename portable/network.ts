/** Sends messages as texts, and puts together those that arrive. */
import { type Message, type Peer, validateMessage } from "../kernel/index.ts";
import { messageOf } from "./errors.ts";
import type { Settings } from "./settings.ts";
import { decode, encode, type Piece, pieceOf } from "./texts.ts";

export interface Letter extends Pick<Settings, "cluster" | "hasSessions"> {
  readonly message: Message;
  /** The text of the snapshot that `message` names. */
  readonly image?: string;
}

/** How many texts of a snapshot are sent at a time. */
const WINDOW = 16;
/** The least and the most election timeouts before a peer gets a snapshot again. */
const MIN_PAUSE = 5;
const MAX_PAUSE = 40;

export class Network {
  /** Why a text was refused, if one was lately. */
  alarm: { readonly text: string; readonly at: number } | undefined;
  readonly #settings: Settings;
  readonly #send: (to: string, text: string) => Promise<unknown>;
  /** Letters that lack pieces, by their checksum. A letter that is sent again fills their gaps. */
  readonly #arriving = new Map<string, { pieces: Map<number, Piece>; at: number }>();
  readonly #transfers = new Map<string, { readonly pause: number; until: number }>();

  constructor(settings: Settings, send: (to: string, text: string) => Promise<unknown>) {
    this.#settings = settings;
    this.#send = (to, text) => send(to, text).catch(() => {});
  }

  send(message: Message): void {
    for (const text of this.#textsOf(message)) this.#send(message.to, text);
  }

  /** Few links tell when a text has arrived. So each repetition waits twice as long as the last. */
  async sendSnapshot(message: Message, image: string): Promise<void> {
    const { runtime, electionTimeout } = this.#settings;
    const { to } = message;
    if (this.isTransferring(to)) return;
    const last = this.#transfers.get(to);
    const transfer = { pause: last ? Math.min(2 * last.pause, MAX_PAUSE) : MIN_PAUSE, until: 0 };
    this.#transfers.set(to, transfer);
    const texts = this.#textsOf(message, image);
    while (texts.length > 0 && this.#transfers.get(to) === transfer) {
      transfer.until = runtime.now() + MAX_PAUSE * electionTimeout;
      await Promise.all(texts.splice(0, WINDOW).map((text) => this.#send(to, text)));
    }
    transfer.until = runtime.now() + transfer.pause * electionTimeout;
  }

  isTransferring(to: string): boolean {
    const transfer = this.#transfers.get(to);
    return transfer !== undefined && this.#settings.runtime.now() < transfer.until;
  }

  /** The letter that `text` completes, if it is one of this cluster for this server. */
  receive(text: string): Letter | null {
    const { id, cluster, hasSessions, runtime } = this.#settings;
    try {
      const pieces = this.#completedBy(pieceOf(text));
      if (pieces === null) return null;
      const letter = decode(pieces) as Letter;
      if (letter.cluster !== cluster) throw new Error(`it is from the cluster ${letter.cluster}`);
      if (letter.hasSessions !== hasSessions) throw new Error("only one side has sessions");
      const error = validateMessage(letter.message);
      if (error !== null) throw new Error(error);
      return letter.message.to === id ? letter : null;
    } catch (error) {
      this.alarm = { text: `a message was refused: ${messageOf(error)}`, at: runtime.now() };
      return null;
    }
  }

  /** Forgets what is old, and the transfers that none of `peers` waits for. */
  tidy(peers: readonly Peer[]): void {
    const { runtime, electionTimeout } = this.#settings;
    const longAgo = runtime.now() - 4 * MAX_PAUSE * electionTimeout;
    if (this.alarm && this.alarm.at < longAgo) this.alarm = undefined;
    for (const [name, { at }] of this.#arriving) if (at < longAgo) this.#arriving.delete(name);
    for (const to of this.#transfers.keys())
      if (!peers.some((it) => it.id === to && it.mode !== "replicate")) this.#transfers.delete(to);
  }

  #textsOf(message: Message, image?: string): string[] {
    const { cluster, hasSessions, maxTextBytes } = this.#settings;
    return encode({ cluster, hasSessions, message, image }, maxTextBytes).texts;
  }

  #completedBy(piece: Piece): readonly Piece[] | null {
    if (piece.count === 1) return [piece];
    const name = `${piece.checksum} ${piece.count}`;
    const pieces = this.#arriving.get(name)?.pieces ?? new Map<number, Piece>();
    pieces.set(piece.position, piece);
    this.#arriving.set(name, { pieces, at: this.#settings.runtime.now() });
    if (pieces.size < piece.count) return null;
    this.#arriving.delete(name);
    return [...pieces.values()].sort((a, b) => a.position - b.position);
  }
}
