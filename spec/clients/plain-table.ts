/**
 * What the proof takes `state-machine/session-table.ts` to be: a list in the order of use. A test
 * compares the two.
 */
import type { Session } from "../../state-machine/session-table.ts";

export interface PlainTable {
  readonly size: number;
  readonly oldest: number;
  readonly newest: number;
  readonly sessions: readonly Session[];
}

export const emptySessionTable: PlainTable = { size: 0, oldest: 0, newest: 0, sessions: [] };

function holding(table: PlainTable, sessions: readonly Session[]): PlainTable {
  const oldest = sessions.at(0)?.client ?? 0;
  const newest = sessions.at(-1)?.client ?? 0;
  return { ...table, size: sessions.length, oldest, newest, sessions };
}

export function sessionOf({ sessions }: PlainTable, client: number): Session | undefined {
  return sessions.find((it) => it.client === client);
}

export function withoutSession(table: PlainTable, client: number): PlainTable {
  const others = table.sessions.filter((it) => it.client !== client);
  return holding(table, others);
}

export function useSession(table: PlainTable, { client, sequence, response }: Session): PlainTable {
  const { sessions } = withoutSession(table, client);
  return holding(table, [...sessions, { client, sequence, response }]);
}

export function sessionsByUse({ sessions }: PlainTable): readonly Session[] {
  return sessions;
}
