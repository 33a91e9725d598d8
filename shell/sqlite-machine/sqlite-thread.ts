/** A connection for statements that pass over a whole database, off the server's thread. */
import { once } from "node:events";
import { DatabaseSync, type SQLOutputValue } from "node:sqlite";
import { Worker } from "node:worker_threads";
import { messageOf } from "../base/error-message.ts";

export type Row = Readonly<Record<string, SQLOutputValue>>;

export interface SlowReader extends AsyncDisposable {
  all(sql: string): Promise<readonly Row[]>;
  /** Lets statements name a function of the program. A call of it throws `NOT_HERE`. */
  declare(name: string): Promise<unknown>;
}

const NOT_HERE = "it needs a function of the program";
/** So small a database is read sooner than a thread starts. */
const SMALL_BYTES = 1 << 19;
const READING = { readOnly: true, enableDoubleQuotedStringLiterals: true };
export const REWRITING = { ...READING, readOnly: false, defensive: false };
const ANY_CALL = { deterministic: true, varargs: true, useBigIntArguments: true };

/** As text, because a program that is bundled would lack a file of ours. */
const THREAD = `
  const { parentPort, workerData } = process.getBuiltinModule("node:worker_threads");
  const { DatabaseSync } = process.getBuiltinModule("node:sqlite");
  const { location, options, ANY_CALL, NOT_HERE } = workerData;
  let database;
  parentPort.on("message", ({ sql, name }) => {
    try {
      database ??= new DatabaseSync(location, options);
      if (name) database.function(name, ANY_CALL, () => { throw new Error(NOT_HERE); });
      parentPort.postMessage({ rows: sql ? database.prepare(sql).all() : [] });
    } catch ({ message, code, errcode }) {
      parentPort.postMessage({ error: { message, code, errcode } });
    }
  });`;

export function slowReader(location: string, bytes: number, options = READING): SlowReader {
  if (bytes <= SMALL_BYTES) return onThisThread(location, options);
  try {
    return onOwnThread(location, options);
  } catch (error) {
    // Node's permission model may forbid threads.
    if ((error as NodeJS.ErrnoException).code !== "ERR_ACCESS_DENIED") throw error;
    return onThisThread(location, options);
  }
}

function onOwnThread(location: string, options: typeof READING): SlowReader {
  const worker = new Worker(THREAD, {
    eval: true,
    execArgv: ["--no-warnings"],
    env: {},
    workerData: { location, options, ANY_CALL, NOT_HERE },
  });
  const ended = once(worker, "exit").then(() => Promise.reject(new Error("its thread has ended")));
  ended.catch(() => {});
  const ask = async (request: object): Promise<readonly Row[]> => {
    worker.postMessage(request);
    const [{ rows, error }] = await Promise.race([once(worker, "message"), ended]);
    if (error !== undefined) throw Object.assign(new Error(error.message), error);
    return rows;
  };
  return {
    all: (sql) => ask({ sql }),
    declare: (name) => ask({ name }),
    [Symbol.asyncDispose]: async () => void (await worker.terminate()),
  };
}

function onThisThread(location: string, options: typeof READING): SlowReader {
  const database = new DatabaseSync(location, options);
  const absent = (): never => {
    throw new Error(NOT_HERE);
  };
  return {
    all: async (sql) => database.prepare(sql).all(),
    declare: async (name) => database.function(name, ANY_CALL, absent),
    [Symbol.asyncDispose]: async () => database.close(),
  };
}

const UNKNOWN = /(?:unknown function:|no such function:|arguments to function) (.+?)(?:\(\))?$/;

/** Repeats `work` until each function that it lacks is declared. */
export async function withFunctions<A>(reader: SlowReader, work: () => Promise<A>): Promise<A> {
  const declared = new Set<string>();
  for (;;) {
    try {
      return await work();
    } catch (error) {
      const name = UNKNOWN.exec(messageOf(error))?.[1];
      if (name === undefined || declared.has(name)) throw error;
      declared.add(name);
      await reader.declare(name);
    }
  }
}

export function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
