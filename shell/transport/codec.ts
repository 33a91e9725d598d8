/** Values as bytes: JSON in UTF-8, which is exact for every string, lone surrogates included. */
import { isUtf8 } from "node:buffer";
import * as Result from "effect/Result";
import * as Schema from "effect/Schema";

/** The maximum length of an error message, which may quote the input. */
const MAX_EXPLANATION = 300;

/** Reads bytes as a value of the schema, or says what is wrong with them. */
export type Decoder<A> = (bytes: Uint8Array) => Result.Result<A, string>;

export function encode(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}

/** Parses `bytes`; undefined if they are not JSON in UTF-8. */
export function decode(bytes: Uint8Array): unknown {
  if (!isUtf8(bytes)) return undefined;
  try {
    return JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString());
  } catch {
    return undefined;
  }
}

/** The reader of a schema's values. It drops fields that the schema does not have. */
export function decoderOf<A>(schema: Schema.Decoder<A>): Decoder<A> {
  const read = Schema.decodeUnknownResult(schema);
  return (bytes) => {
    const value = decode(bytes);
    if (value === undefined) return Result.fail("it is not JSON in UTF-8");
    return Result.mapError(read(value), ({ message }) => message.slice(0, MAX_EXPLANATION));
  };
}
