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

/** How many texts of a message are sent at a time. More could overflow the queue of a link. */
const WINDOW = 4;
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
  /** The end of the last long message to each peer. */
  readonly #long = new Map<string, Promise<void>>();
  readonly #transfers = new Map<string, { readonly pause: number; until: number }>();

  constructor(settings: Settings, send: (to: string, text: string) => Promise<unknown>) {
    this.#settings = settings;
    this.#send = send;
  }

  /** Entries wait behind a long message, or the peer would reject them. Heartbeats pass. */
  async send(message: Message, image?: string): Promise<void> {
    const { cluster, hasSessions, maxTextBytes } = this.#settings;
    const { texts } = encode({ cluster, hasSessions, message, image }, maxTextBytes);
    const { to } = message;
    const before = "entries" in message && this.#long.get(to);
    if (texts.length <= WINDOW && image === undefined) {
      if (before) await before;
      return void this.#sendWindow(to, texts);
    }
    const sending = this.#sendSlowly(to, texts, before);
    this.#long.set(to, sending);
    await sending;
    if (this.#long.get(to) === sending) this.#long.delete(to);
  }

  async #sendSlowly(to: string, texts: string[], before: unknown): Promise<void> {
    const { runtime, timeout } = this.#settings;
    await before;
    while (texts.length > 0) {
      await new Promise<void>((resolve) => {
        const cancel = runtime.after(timeout, resolve);
        this.#sendWindow(to, texts).then(cancel).then(resolve);
      });
    }
  }

  #sendWindow(to: string, texts: string[]): Promise<unknown> {
    return Promise.allSettled(texts.splice(0, WINDOW).map((text) => this.#send(to, text)));
  }

  /** Few links tell when a text has arrived. So each repetition waits twice as long as the last. */
  async sendSnapshot(message: Message, image: string): Promise<void> {
    const { runtime, electionTimeout } = this.#settings;
    const { to } = message;
    if (this.isTransferring(to)) return;
    const last = this.#transfers.get(to);
    const pause = last ? Math.min(2 * last.pause, MAX_PAUSE) : MIN_PAUSE;
    const transfer = { pause, until: Number.POSITIVE_INFINITY };
    this.#transfers.set(to, transfer);
    await this.send(message, image);
    transfer.until = runtime.now() + pause * electionTimeout;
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
