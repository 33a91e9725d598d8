/** A TCP proxy on loopback that carries only as many bytes to its target as it is granted. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";

export class NarrowLink {
  readonly #server = createServer((outer) => this.#carry(outer));
  readonly #sockets = new Set<Socket>();
  readonly #target: number;
  #credit = Number.POSITIVE_INFINITY;

  constructor(target: number) {
    this.#target = target;
  }

  async listen(port: number): Promise<void> {
    await once(this.#server.listen(port, "127.0.0.1"), "listening");
  }

  /** From now on the link carries only the bytes that `grant` allows. */
  narrow(): void {
    this.#credit = 0;
  }

  /** `Infinity` lifts the limit. */
  grant(bytes: number): void {
    this.#credit += bytes;
    if (this.#credit >= 0) for (const socket of this.#sockets) socket.resume();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #carry(outer: Socket): void {
    const inner = connect(this.#target, "127.0.0.1");
    this.#sockets.add(outer);
    inner.pipe(outer);
    outer.on("data", (bytes: Buffer) => {
      inner.write(bytes);
      this.#credit -= bytes.length;
      if (this.#credit < 0) outer.pause();
    });
    for (const socket of [inner, outer]) {
      socket.on("error", () => {});
      socket.on("close", () => {
        this.#sockets.delete(outer);
        inner.destroy();
        outer.destroy();
      });
    }
  }
}
