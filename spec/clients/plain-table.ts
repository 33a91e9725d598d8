/**
 * What the proof takes `state-machine/session-table.ts` to be: a list in the order of use. A test
 * compares the two.
 */
import type { Session } from "../../state-machine/session-table.ts";
import { contentOf, type Sealed, sealed } from "./identity.ts";

export interface PlainTable extends Sealed<Session> {
  readonly size: number;
  readonly oldest: number;
  readonly newest: number;
}

function tableOf(sessions: readonly Session[]): PlainTable {
  const oldest = sessions.at(0)?.client ?? 0;
  const newest = sessions.at(-1)?.client ?? 0;
  return sealed({ size: sessions.length, oldest, newest }, sessions);
}

export const emptySessionTable: PlainTable = tableOf([]);

export function sessionOf(table: PlainTable, client: number): Session | undefined {
  return contentOf(table).find((it) => it.client === client);
}

export function withoutSession(table: PlainTable, client: number): PlainTable {
  return tableOf(contentOf(table).filter((it) => it.client !== client));
}

export function useSession(table: PlainTable, { client, sequence, response }: Session): PlainTable {
  return tableOf([...contentOf(withoutSession(table, client)), { client, sequence, response }]);
}

export function sessionsByUse(): never {
  throw new Error("only a snapshot lists the sessions");
}
