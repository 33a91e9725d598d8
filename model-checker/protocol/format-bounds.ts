/** The bounds of a check in words. A verdict holds for exactly what they say. */
import { counted } from "../../lib/text/format.ts";
import type { ProtocolBounds } from "./protocol.ts";
import { losesMessages } from "./reference-model.ts";

export function boundsText(bounds: ProtocolBounds): string {
  const { messages, duplications, crashes = 0, inputs = {}, byzantine = [] } = bounds;
  const isDuplicating = bounds.network === "unordered-duplicating";
  const room = isDuplicating
    ? "in flight, where one that has arrived or is lost may still count"
    : "in flight";
  return [
    networkText(bounds),
    ...(bounds.mergeEqual === true ? ["equal messages in flight count as one"] : []),
    ...(messages === undefined ? [] : [`at most ${counted(messages, "message")} ${room}`]),
    ...(duplications === undefined || isDuplicating ? [] : [counted(duplications, "duplication")]),
    Number.isFinite(crashes) ? counted(crashes, "crash", "crashes") : "unlimited crashes",
    ...Object.entries(inputs).map(([input, limit]) => `${input}: ${limit}`),
    ...(byzantine.length === 0 ? [] : [`Byzantine: ${byzantine.join(", ")}`]),
  ].join("; ");
}

function networkText(bounds: ProtocolBounds): string {
  const isLossy = losesMessages(bounds);
  if (bounds.network === "unordered-duplicating") {
    const loss = isLossy ? " or lost" : ", no message is lost";
    return `unordered network, messages may be duplicated${loss}`;
  }
  const order = bounds.network === "fifo" ? "FIFO" : "unordered";
  return `${order} network, ${isLossy ? "messages may be lost" : "no message is lost"}`;
}
