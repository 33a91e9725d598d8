/** A TCP relay that can forget its connections, as a NAT does. It knows no protocol. */
import { connect, createServer, type Socket } from "node:net";

export interface Relay {
  /** The open connections pass nothing any more, not even their end. New ones work. */
  readonly silence: () => void;
  readonly close: () => void;
}

export function startRelay(port: number, target: number): Relay {
  const sockets: Socket[] = [];
  const passing = new Set<Socket>();
  const pass = (from: Socket, to: Socket): void => {
    sockets.push(from);
    passing.add(from);
    from.on("error", () => {});
    from.on("data", (bytes) => passing.has(from) && to.write(bytes));
    from.on("close", () => passing.has(from) && to.destroySoon());
  };
  const server = createServer({ noDelay: true }, (inner) => {
    const outer = connect({ port: target, host: "127.0.0.1", noDelay: true });
    pass(inner, outer);
    pass(outer, inner);
  }).listen(port, "127.0.0.1");
  return {
    silence: () => passing.clear(),
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
