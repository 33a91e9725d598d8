/** A server whose commands are values or bytes, around one whose commands are text. */
import { type KernelConfig, kernelConfig } from "../../kernel/index.ts";
import { base64Length } from "../../state-machine/base64.ts";
import type { CommandCodec } from "../../state-machine/command-codec.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { Refused, type Status } from "../interfaces/server.ts";
import type { CallOptions } from "./abort.ts";
import type { StartOptions } from "./options.ts";

interface Proposing<R, C> {
  readonly propose: (command: C, call?: CallOptions) => Promise<R>;
  readonly status: () => Status;
}

/** For a machine of bytes, `kernel.maxCommandChars` counts the program's bytes. */
export async function startEncoding<S, R, T extends Proposing<R, string>>(
  options: StartOptions<S, R>,
  { isBytes, encode, decode }: CommandCodec,
  start: (options: StartOptions<S, R>, decode: CommandCodec["decode"]) => Promise<T>,
): Promise<Omit<T, "propose"> & Proposing<R, unknown>> {
  const { maxCommandChars: maxBytes } = kernelConfig(options.id, options.kernel);
  const maxCommandChars = Math.min(base64Length(maxBytes), Number.MAX_SAFE_INTEGER);
  const kernel: Partial<KernelConfig> = { ...options.kernel, maxCommandChars };
  const server = await start(isBytes ? { ...options, kernel } : options, decode);
  const refuse = (reason: Refused["reason"], detail: string): Promise<never> =>
    Promise.reject(new Refused({ reason, leaderId: server.status().leaderId, detail }));
  const propose = (command: unknown, call?: CallOptions): Promise<R> => {
    const bytes = isBytes && ArrayBuffer.isView(command) ? command.byteLength : 0;
    if (bytes > maxBytes) {
      return refuse("too-large", `the command is too large: ${bytes} bytes, at most ${maxBytes}`);
    }
    try {
      return server.propose(encode(command), call);
    } catch (error) {
      return refuse("malformed", messageOf(error));
    }
  };
  return { ...server, propose };
}
