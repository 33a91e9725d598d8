/** A message of the kernel as a frame: JSON, or a block whose label is the rest of the message. */
import type { Message } from "../../kernel/index.ts";
import { decodeBlock, encodeBlock, fitsBlock } from "../interfaces/entry-block.ts";
import { encode } from "./codec.ts";
import { FRAME } from "./frames.ts";

/** A block is never larger than the JSON, so the limits of a message hold for both. */
export function frameOf(message: Message, readsBlocks: boolean): [type: number, body: Buffer] {
  if (!readsBlocks || message.kind !== "append-entries-request" || !fitsBlock(message.entries)) {
    return [FRAME.message, encode(message)];
  }
  const { entries, ...label } = message;
  return [FRAME.block, encodeBlock({ label, entries })];
}

/** The message of a block, not validated yet; undefined if `body` is no block. */
export function messageInBlock(body: Buffer): unknown {
  const block = decodeBlock(body);
  if (block === null || typeof block.label !== "object") return undefined;
  return { ...block.label, entries: block.entries };
}
