/** The fields that several classes of errors have. */
import * as Schema from "effect/Schema";
import type { ErrorCode } from "../participation/codes.ts";

/** Unchecked, because a storage may pass on the error of a library, whose code can be a number. */
const Code = Schema.Unknown as unknown as Schema.Codec<ErrorCode>;

export const diagnosisFields = {
  message: Schema.String,
  /** Names the cause and its remedy, if the server has a problem. Match on it, not on the text. */
  code: Schema.optional(Code),
};

export const socketFields = {
  ...diagnosisFields,
  /** Node's code for the error of a socket, such as `EADDRINUSE`. */
  systemCode: Schema.optional(Schema.String),
};
