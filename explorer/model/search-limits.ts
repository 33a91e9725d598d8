/** What the searches of Raft and of other protocols share: limits, progress and failure. */
import { messageOf } from "../../lib/text/error-message.ts";

export type Unfinished =
  | { readonly kind: "progress"; readonly distinct: number; readonly seconds: number }
  | { readonly kind: "failed"; readonly why: string };

export interface SearchLimits {
  readonly maxStates: number;
  readonly maxSeconds: number;
  readonly onProgress: (status: { readonly distinct: number; readonly seconds: number }) => void;
}

/** Runs `search` within a browser's memory, and sends its progress and result. Never rejects. */
export async function withinLimits<Result>(
  send: (report: Result | Unfinished) => void,
  search: (limits: SearchLimits) => Promise<Result>,
): Promise<void> {
  const onProgress: SearchLimits["onProgress"] = ({ distinct, seconds }) =>
    send({ kind: "progress", distinct, seconds });
  try {
    send(await search({ maxStates: 8_000_000, maxSeconds: 60, onProgress }));
  } catch (error) {
    send({ kind: "failed", why: messageOf(error) });
  }
}
