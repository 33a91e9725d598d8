/**
 * Runs the machine's schema on each text that a program proposes. The server that the program calls
 * does that, and not the leader: a forwarded command has been through the schema already.
 */
import * as Effect from "effect/Effect";
import { causeOf } from "../../state-machine/command-schema.ts";
import { acceptorOf } from "../../state-machine/text-commands.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { proposeBy, submitOf } from "../interfaces/internals.ts";
import { Refused, type RunningServer, type Session } from "../interfaces/server.ts";

/** The error for a command at which running the schema has thrown `error`. */
export async function schemaRefusal(error: unknown, leaderId: string | null): Promise<Refused> {
  const cause = await causeOf(error);
  const refused = new Refused({ reason: "malformed", leaderId, detail: messageOf(cause) });
  return Object.assign(refused, { cause });
}

export function withSchemaOf<S, R, Own extends RunningServer<S, R>>(
  machine: object,
  server: Own & RunningServer<S, R>,
): Own {
  const accept = acceptorOf(machine);
  if (accept === null) return server;
  const gated = (propose: Session<R>["propose"]): Session<R>["propose"] => {
    const submit = submitOf(propose);
    return proposeBy<R>((command, answer) => {
      let text = command;
      try {
        // The server itself refuses what is no text, and says why.
        if (typeof command === "string") text = accept(command);
      } catch (error) {
        const refusal = schemaRefusal(error, Effect.runSync(server.status).leaderId);
        return void refusal.then((it) => answer(Effect.fail(it)));
      }
      return submit(text, answer);
    });
  };
  const session = { propose: gated(server.session().propose) };
  return { ...server, propose: gated(server.propose), session: () => session };
}
