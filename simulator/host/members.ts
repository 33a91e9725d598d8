/** The changes of members that an operator asks for, one step at a time. */
import { type Configuration, isMember } from "../../kernel/index.ts";
import type { HostContext } from "./context.ts";

type Members = Pick<Configuration, "voters" | "learners">;

/** The members to ask for, given the committed ones; null if nothing is left to do. */
export type NextMembers = (now: Configuration) => Members | null;

export function committedMembers({ committed, bootstrap }: HostContext): Configuration {
  const payload = committed.findLast((it) => it.payload.kind === "configuration")?.payload;
  return payload?.kind === "configuration" ? payload.configuration : bootstrap;
}

function withRole(now: Members, id: string, role: keyof Members | null): Members | null {
  const listOf = (name: keyof Members): readonly string[] =>
    now[name].filter((it) => it !== id).concat(name === role ? [id] : []);
  const voters = listOf("voters");
  return voters.length === 0 ? null : { voters, learners: listOf("learners") };
}

/** A voter becomes a learner, and a learner a voter, again and again. */
export function changingRole(id: string): NextMembers {
  return (now) => {
    if (now.voters.includes(id)) return withRole(now, id, "learners");
    return now.learners.includes(id) ? withRole(now, id, "voters") : null;
  };
}

/** `id` becomes a learner and then a voter. After that, `replaced` leaves. */
export function joining(id: string, replaced: string | null): NextMembers {
  return (now) => {
    if (!isMember(now, id)) return withRole(now, id, "learners");
    if (!now.voters.includes(id)) return withRole(now, id, "voters");
    return replaced !== null && isMember(now, replaced) ? withRole(now, replaced, null) : null;
  };
}
