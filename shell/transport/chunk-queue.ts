/** Bytes on their way from one writer, which can pause, to one reader, which can be slow. */
export class ChunkQueue {
  readonly #capacity: number;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #hasEnded = false;
  #failure: Error | null = null;
  #wakeReader: (() => void) | null = null;
  #onRoom: (() => void) | null = null;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Returns false if the queue is full now. Then it calls `onRoom` when it takes more. */
  write(chunk: Uint8Array, onRoom: () => void): boolean {
    if (this.#failure !== null) return false;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    this.#wakeReader?.();
    if (this.#bytes < this.#capacity) return true;
    this.#onRoom = onRoom;
    return false;
  }

  /** The reader gets the remaining chunks, and then the end. */
  end(): void {
    this.#hasEnded = true;
    this.#wakeReader?.();
  }

  /** The reader gets `failure` in the place of the remaining chunks. */
  fail(failure: Error): void {
    this.#failure = failure;
    this.#chunks = [];
    this.#wakeReader?.();
  }

  async *read(): AsyncGenerator<Uint8Array> {
    for (;;) {
      if (this.#failure !== null) throw this.#failure;
      const chunk = this.#take();
      if (chunk !== null) yield chunk;
      else if (this.#hasEnded) return;
      else await this.#change();
    }
  }

  #take(): Uint8Array | null {
    const chunk = this.#chunks.shift();
    if (chunk === undefined) return null;
    this.#bytes -= chunk.length;
    const onRoom = this.#onRoom;
    if (onRoom !== null && this.#bytes < this.#capacity) {
      this.#onRoom = null;
      onRoom();
    }
    return chunk;
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wakeReader = resolve;
    });
  }
}
