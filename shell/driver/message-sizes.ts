/** Fits a server's commands and batches into the messages of its link. */
import type { KernelConfig } from "../../kernel/index.ts";
import type { LogFunction } from "../base/log.ts";
import { MAX_RECORD_CHARS } from "../identity/record.ts";
import type { Link } from "../interfaces/link.ts";
import { MAX_HEADER_CHARS } from "../machine/sessions.ts";

type Limited = Pick<Link, "maxMessageBytes">;

/** JSON writes a control character as `\u0000`. */
const MAX_BYTES_PER_CHAR = 6;
/** The JSON of an entry beside its command, with the largest index and term. */
const ENTRY_BYTES = 128;
/** The JSON of an AppendEntries with one entry beside its command, with long server names. */
const ENVELOPE_BYTES = 1024;

/** The bytes that a message of `maxMessageBytes` has for commands. */
function roomIn(maxMessageBytes: number): number {
  return maxMessageBytes - Math.min(ENVELOPE_BYTES, Math.floor(maxMessageBytes / 2));
}

/** A message can carry any command of so many characters. */
export function charsThatFit({ maxMessageBytes }: Limited): number {
  return roomIn(maxMessageBytes) / MAX_BYTES_PER_CHAR;
}

/** Why no message can carry `command`; null if one can. */
export function oversizeReason(command: string, { maxMessageBytes }: Limited): string | null {
  const room = roomIn(maxMessageBytes);
  if (command.length * MAX_BYTES_PER_CHAR <= room) return null;
  if (command.length <= room && Buffer.byteLength(JSON.stringify(command)) <= room) return null;
  return `the command is too large: as JSON it exceeds the ${room} bytes that peers can be sent`;
}

/**
 * `config` with batches that always fit in a message: an entry that none can carry would block all
 * after it. The kernel counts characters, a transport bytes. Warns of each limit that cannot hold.
 */
export function fittedTo(
  { maxMessageBytes }: Limited,
  config: KernelConfig,
  log: LogFunction,
): KernelConfig {
  const room = roomIn(maxMessageBytes);
  const mostEntries = Math.max(1, Math.floor(room / 2 / ENTRY_BYTES));
  const maxEntriesPerMessage = Math.min(config.maxEntriesPerMessage, mostEntries);
  const mostChars = Math.floor((room - maxEntriesPerMessage * ENTRY_BYTES) / MAX_BYTES_PER_CHAR);
  const maxCharsPerMessage = Math.min(config.maxCharsPerMessage, Math.max(0, mostChars));
  const caps = { maxEntriesPerMessage, maxCharsPerMessage, maxCommandChars: room };
  for (const [name, cap] of Object.entries(caps)) {
    const option = `kernel.${name}`;
    const given = config[name as keyof typeof caps];
    if (given <= cap) continue;
    const why = `a message between peers has at most ${maxMessageBytes} bytes`;
    log("warn", "limit", `lowers ${option} from ${given} to ${cap}: ${why}`, { option, cap });
  }
  // `oversizeReason` caps commands, by their bytes.
  return { ...config, maxEntriesPerMessage, maxCharsPerMessage };
}

/** The user's limit is for commands. A record must always fit, and so must a session's header. */
export function withRoomForRecords(config: KernelConfig): KernelConfig {
  const withHeader = Math.min(config.maxCommandChars + MAX_HEADER_CHARS, Number.MAX_SAFE_INTEGER);
  return { ...config, maxCommandChars: Math.max(withHeader, MAX_RECORD_CHARS) };
}
