/** A list that three Durable Objects replicate. `/NAME/CALL` is a call at the object `NAME`. */
import { type Server, type Store, startServer } from "quorate-kernel/portable";

const NAMES = ["a", "b", "c"];

/** As much of the platform's types as this file needs. */
interface Env {
  readonly MEMBERS: { getByName(name: string): { fetch: typeof fetch } };
}
interface Context {
  abort(reason: string): void;
  readonly storage: {
    readonly sql: { exec(query: string, ...values: string[]): { toArray(): { text: string }[] } };
    transactionSync(work: () => void): void;
    sync(): Promise<void>;
  };
}

/** Only the object itself can reach its storage. `sync` ends when its writes are durable. */
function storeIn({ storage }: Context): Store {
  const { sql } = storage;
  sql.exec("CREATE TABLE IF NOT EXISTS log (n INTEGER PRIMARY KEY, text TEXT)");
  const writer = (clears: boolean) => (texts: readonly string[]) => {
    storage.transactionSync(() => {
      if (clears) sql.exec("DELETE FROM log");
      for (const text of texts) sql.exec("INSERT INTO log (text) VALUES (?)", text);
    });
    return storage.sync();
  };
  const rows = (): { text: string }[] => sql.exec("SELECT text FROM log ORDER BY n").toArray();
  return { load: () => rows().map((it) => it.text), append: writer(false), replace: writer(true) };
}

export class Member {
  readonly #context: Context;
  readonly #env: Env;
  #server: Promise<Server<string[], number>> | undefined;

  constructor(context: Context, env: Env) {
    this.#context = context;
    this.#env = env;
  }

  async #start(id: string, mayCreate: boolean): Promise<Server<string[], number>> {
    const server = await startServer({
      id,
      cluster: "list",
      create: mayCreate ? NAMES : undefined,
      machine: {
        initial: [],
        apply: (list: string[], command) => ({ state: list, response: list.push(command) - 1 }),
        snapshot: JSON.stringify,
        restore: JSON.parse,
      },
      store: storeIn(this.#context),
      send: async (to, body) => {
        // An instance that the platform has replaced runs on until it touches its storage.
        this.#context.storage.sql.exec("SELECT text FROM log LIMIT 0");
        const peer = this.#env.MEMBERS.getByName(to);
        await (await peer.fetch(`http://member/${to}/receive`, { method: "POST", body })).text();
      },
      snapshots: { every: 20 }, // so that you soon have one
    });
    // The next request then gets a new instance.
    server.failed.then(({ message }) => this.#context.abort(message));
    return server;
  }

  async fetch(request: Request): Promise<Response> {
    const [, id = "", call] = new URL(request.url).pathname.split("/");
    const text = await request.text();
    const start = (): Promise<Server<string[], number>> => this.#start(id, call === "create");
    // Only a start that has failed is made again, so the store never has two servers.
    this.#server = this.#server?.catch(start) ?? start();
    try {
      const server = await this.#server;
      if (call === "receive") return Response.json(server.receive(text) ?? null);
      if (call === "propose") return Response.json(await server.propose(text));
      return Response.json(call === "read" ? await server.read() : server.status());
    } catch (error) {
      const { name, message } = error as Error;
      return Response.json({ name, message }, { status: 503 });
    }
  }
}

/** Clients cannot call `receive`. */
const ROUTE = /^(?:POST \/([abc])\/(?:create|propose)|GET \/([abc])\/(?:read|status))$/;

export default {
  fetch(request: Request, env: Env): Promise<Response> | Response {
    const [, writer, id = writer] =
      ROUTE.exec(`${request.method} ${new URL(request.url).pathname}`) ?? [];
    if (id !== undefined) return env.MEMBERS.getByName(id).fetch(request);
    return new Response("POST /a/create or /a/propose, GET /a/read or /a/status\n", {
      status: 404,
    });
  },
};
