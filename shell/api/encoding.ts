/**
 * Turns each command that a program proposes into text, and so runs the machine's schema on it. The
 * server that the program calls does that, and not the leader: a forwarded command has been through
 * the schema already.
 */
import { causeOf } from "../../state-machine/command-schema.ts";
import { acceptorOf } from "../../state-machine/text-commands.ts";
import { messageOf } from "../base/error-message.ts";
import { Refused, refused } from "../base/errors.ts";
import { nameOf } from "../base/names.ts";
import type { Route } from "../base/status.ts";
import type { Result, Task } from "../base/task.ts";
import type { PlainServer } from "../server/plain-server.ts";

/** Throws if the schema refuses `command`. */
export type Encode<C> = (command: C) => string;

/** For a machine of text, which may have a schema too. Null if it has none. */
export function textEncoderOf(machine: object): Encode<string> | null {
  const accept = acceptorOf(machine);
  // The server itself refuses what is no text, and says why.
  return accept && ((command) => (typeof command === "string" ? accept(command) : command));
}

/** The same server, for commands that `encode` takes. One of bytes may have up to `maxBytes`. */
export function withEncoding<S, R, C>(
  server: PlainServer<S, R>,
  encode: Encode<C>,
  maxBytes = Number.POSITIVE_INFINITY,
): PlainServer<S, R, C> {
  const encoding =
    (propose: (text: string) => Task<R>) =>
    (command: C): Task<R> =>
    (answer) => {
      const bytes = ArrayBuffer.isView(command) ? command.byteLength : 0;
      if (bytes > maxBytes) {
        const detail = `the command is too large: ${bytes} bytes, at most ${maxBytes}`;
        return void answer(refused("too-large", server.route(), detail));
      }
      let text: string;
      try {
        text = encode(command);
      } catch (error) {
        return void schemaRefusal(error, server.route()).then(answer);
      }
      return propose(text)(answer);
    };
  const { propose, proposeInSession } = server;
  return { ...server, propose: encoding(propose), proposeInSession: encoding(proposeInSession) };
}

/** The result for a command at which running the schema has thrown `error`. */
async function schemaRefusal(error: unknown, { leaderId }: Route): Promise<Result<never>> {
  const cause = await causeOf(error);
  const detail = messageOf(cause);
  const refusal = new Refused({ reason: "malformed", leaderId: nameOf(leaderId), detail });
  return { error: Object.assign(refusal, { cause }) };
}
