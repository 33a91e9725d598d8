/** The system under test: a key-value cluster of three processes. */

/** A method such as `/etcdserverpb.KV/Put`, and its request for a key in Protocol Buffers. */
export interface GrpcCall {
  readonly path: string;
  readonly request: (key: number) => Buffer;
}

/** One request as a template: `KEY` in path and body stands for the key, of `KEY_DIGITS` digits. */
export interface Template {
  readonly method: string;
  readonly path: string;
  readonly body: string;
}

/**
 * A key is a number in so many digits. As base64 they are nine bytes, so that etcd, whose gateway
 * takes keys in base64, needs no encoder in the load.
 */
export const KEY_DIGITS = 12;

export const keyText = (key: number): string => String(key).padStart(KEY_DIGITS, "0");
export const anyKey = (keys: number): number => Math.floor(Math.random() * keys);

/** The value that every put writes: 256 bytes. */
export const VALUE = "v".repeat(256);

/** The servers of a cluster are numbered from 0. */
export interface System {
  readonly name: string;
  readonly urls: readonly string[];
  readonly put: Template;
  /** The same in gRPC, if that is what its clients speak. The load uses these then. */
  readonly grpc?: { readonly put: GrpcCall };
  /** Answers 200 once the server has caught up with a leader. */
  readonly ready: string;
  /** The number of the server that leads, null while none says so. */
  leader(): Promise<number | null>;
  /** The process that is this server now. */
  pid(server: number): number;
}

/** One request; null where no answer came. Never rejects. */
export async function ask(
  url: string,
  template: Template,
  key = 0,
): Promise<{ readonly status: number; readonly body: unknown } | null> {
  const text = keyText(key);
  try {
    const response = await fetch(`${url}${template.path.replace("KEY", text)}`, {
      method: template.method,
      signal: AbortSignal.timeout(10_000),
      headers: { "content-type": "application/json" },
      ...(template.body === "" ? {} : { body: template.body.replace("KEY", text) }),
    });
    return { status: response.status, body: JSON.parse((await response.text()) || "null") };
  } catch {
    return null;
  }
}

/** Polls every `everyMs` until the result is not null; fails after two minutes. */
export async function until<A>(
  what: string,
  everyMs: number,
  poll: () => Promise<A | null>,
): Promise<A> {
  const deadline = performance.now() + 120_000;
  while (performance.now() < deadline) {
    const found = await poll();
    if (found !== null) return found;
    await new Promise((done) => setTimeout(done, everyMs));
  }
  throw new Error(`${what}: not within two minutes`);
}

export function leaderOf(system: System): Promise<number> {
  return until(`a leader of ${system.name}`, 50, () => system.leader());
}

export async function ready(system: System, server: number): Promise<void> {
  const request = { method: "GET", path: system.ready, body: "" };
  await until(`${system.name}: server ${server} ready`, 10, async () => {
    const status = (await ask(system.urls[server] as string, request))?.status ?? 0;
    return status >= 200 && status < 300 ? true : null;
  });
}
