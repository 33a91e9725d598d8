/** What happens, in plain words: for messages in flight, the chart, and the step that is shown. */
import type { Entry, Message } from "../../kernel/index.ts";
import type { Action } from "../../model-checker/raft/model/world.ts";
import { entryText } from "../../model-checker/raft/trace/render/format.ts";
import { titleOfAction } from "../../model-checker/raft/trace/render/step-summary.ts";

/** An entry's command; a leader's first entry in its term has none. */
export function entryName(entry: Entry): string {
  return entry.payload.kind === "no-op" ? "no-op" : entryText(entry).replace(/^\d+:/, "");
}

/** A message in one or two words. */
export function brief(message: Message): string {
  switch (message.kind) {
    case "pre-vote-request":
      return "pre-vote?";
    case "request-vote-request":
      return "vote?";
    case "pre-vote-response":
    case "request-vote-response":
      return message.voteGranted ? "yes" : "no";
    case "append-entries-request":
      return message.entries.length === 0
        ? "has it?"
        : `+ ${message.entries.map(entryName).join(" ")}`;
    case "append-entries-accepted":
      return `has ${message.matchIndex}`;
    case "append-entries-rejected":
      return `lacks ${message.prevLogIndex}`;
    case "heartbeat-request":
      return "heartbeat";
    case "heartbeat-response":
      return "heard";
    case "read-index-request":
      return `read ${message.read}?`;
    case "read-index-response":
      return `read at ${message.index}`;
    case "install-snapshot-request":
      return "snapshot";
    case "timeout-now-request":
      return "campaign!";
  }
}

/** A message in a sentence, without its full stop. */
export function full(message: Message): string {
  const { from, to, term } = message;
  switch (message.kind) {
    case "pre-vote-request":
      return `${from} asks ${to} whether it would vote for it in term ${term}`;
    case "request-vote-request":
      return `${from} asks ${to} for its vote in term ${term}`;
    case "pre-vote-response":
      return `${from} would ${message.voteGranted ? "" : "not "}vote for ${to}`;
    case "request-vote-response":
      return message.voteGranted
        ? `${from} votes for ${to} in term ${term}`
        : `${from} refuses to vote for ${to}`;
    case "append-entries-request": {
      const { entries, prevLogIndex } = message;
      if (entries.length === 0) return `${from} asks ${to} whether it has entry ${prevLogIndex}`;
      const what = entries.map(entryName).join(", ");
      const place = prevLogIndex === 0 ? "" : `, after entry ${prevLogIndex}`;
      return `${from} sends ${to} ${what}${place}`;
    }
    case "append-entries-accepted":
      return `${from} tells ${to} that it has entry ${message.matchIndex}`;
    case "append-entries-rejected":
      return `${from} tells ${to} that its entry ${message.prevLogIndex} is missing or different`;
    case "heartbeat-request":
      return `${from} tells ${to} that it still leads term ${term}`;
    case "heartbeat-response":
      return `${from} tells ${to} that it heard the heartbeat`;
    case "read-index-request":
      return `${from} asks ${to} what the read ${message.read} must include`;
    case "read-index-response":
      return `${from} tells ${to}: ${message.read} must include entry ${message.index}`;
    case "install-snapshot-request":
      return `${from} sends ${to} a snapshot up to entry ${message.snapshot.lastIndex}`;
    case "timeout-now-request":
      return `${from} tells ${to} to campaign at once`;
  }
}

/** An action in a sentence, without its full stop. */
export function deed(action: Action): string {
  switch (action.kind) {
    case "deliver":
      return full(action.message);
    case "duplicate":
      return `${full(action.message)}. The message arrives again later`;
    case "drop":
      return `This message is lost: ${full(action.message)}`;
    case "timeout":
      return `${action.server} does not hear from a leader: its election timeout ends`;
    case "heartbeat":
      return `${action.server} sends heartbeats`;
    case "crash":
      return `${action.server} crashes. Its disk survives`;
    case "restart":
      return `${action.server} restarts from its disk`;
    case "propose":
      return `A client asks ${action.server} to store ${action.command}`;
    case "read":
      return `A client asks ${action.server} to read (${action.read})`;
    case "partition":
      return `The network splits: ${action.groups.map((group) => group.join(" ")).join(" | ")}`;
    case "heal":
      return "The network is whole again";
    default:
      return `${action.server}: ${titleOfAction(action)}`;
  }
}
