/**
 * The words for entries, messages and actions, shared by charts, state diffs and the explorer.
 * `2:a` is the command a of term 2, and `3/2` is index 3 of term 2.
 */
import type {
  Configuration,
  Effect,
  Entry,
  Message,
  ReadName,
  Snapshot,
} from "../../../../kernel/index.ts";
import type { Action, WorldStep } from "../../model/world.ts";
import { messageName } from "../schedule.ts";

/** Longer logs show only their end. */
const ENTRIES_SHOWN = 8;

/** An entry's payload: its command, its configuration, or `no-op`. */
export function entryName({ payload }: Entry): string {
  if (payload.kind === "configuration") return configurationText(payload.configuration);
  return payload.kind === "command" ? payload.command : "no-op";
}

/** An entry's term, and its payload unless that is a no-op. */
export function entryText(entry: Entry): string {
  return entry.payload.kind === "no-op" ? `${entry.term}` : `${entry.term}:${entryName(entry)}`;
}

/** `snapshot 2/1 {n1 n2 n3}`: its last entry and its configuration. */
export function snapshotText({ lastIndex, lastTerm, configuration }: Snapshot): string {
  return `snapshot ${lastIndex}/${lastTerm} ${configurationText(configuration)}`;
}

export function readsText(names: readonly ReadName[], separator = " "): string {
  return names.map(({ origin, read }) => `${read} of ${origin}`).join(separator);
}

function configurationText({ voters, outgoingVoters, learners }: Configuration): string {
  const groups = [voters, outgoingVoters, learners.map((id) => `${id}?`)];
  return `{${groups
    .filter((group) => group.length > 0)
    .map((group) => group.join(" "))
    .join(" | ")}}`;
}

/** Entries in brackets. A long list shows its length and its last entries. */
export function entriesText(entries: readonly Entry[]): string {
  const shown = entries.slice(-ENTRIES_SHOWN).map(entryText).join(" ");
  return entries.length <= ENTRIES_SHOWN ? `[${shown}]` : `[${entries.length}: ... ${shown}]`;
}

/** A message at four levels of detail. */
export interface MessageWords {
  /** One or two words, for a button. */
  readonly label: string;
  /** The name of the RPC with its main argument, for a chart. */
  readonly title: string;
  /** Without a full stop. */
  readonly sentence: string;
  /** The fields that follow the term, each after a comma. */
  readonly fields: string;
}

function words(label: string, title: string, sentence: string, fields = ""): MessageWords {
  return { label, title, sentence, fields };
}

export function describeMessage(message: Message): MessageWords {
  const { from, to, term } = message;
  switch (message.kind) {
    case "pre-vote-request":
    case "request-vote-request": {
      const last = `, last ${message.lastLogIndex}/${message.lastLogTerm}`;
      const isPreVote = message.kind === "pre-vote-request";
      const sentence = `${from} asks ${to} for its ${isPreVote ? "pre-" : ""}vote in term ${term}`;
      if (isPreVote) return words("pre-vote?", "PreVote", sentence, last);
      const transfer = message.leadershipTransfer ? ", at the leader's wish" : "";
      return words("vote?", "RequestVote", sentence, last + transfer);
    }
    case "pre-vote-response":
    case "request-vote-response": {
      const { voteGranted, removedAt } = message;
      const [name, grant] =
        message.kind === "pre-vote-response" ? ["PreVote", "would vote"] : ["vote", "votes"];
      const removal = removedAt === undefined ? "" : `, no member since ${removedAt}`;
      return voteGranted
        ? words("yes", `${name} granted`, `${from} ${grant} for ${to} in term ${term}`, removal)
        : words("no", `${name} refused`, `${from} refuses ${to} its ${name}`, removal);
    }
    case "append-entries-request": {
      const { prevLogIndex: index, prevLogTerm, entries, leaderCommit } = message;
      const [names, list] = [entries.map(entryName).join(" "), entriesText(entries)];
      const title = `AppendEntries ${list}${index === 0 ? "" : ` after ${index}`}`;
      const fields = `, after ${index}/${prevLogTerm}, ${list}, commit ${leaderCommit}`;
      const label = entries.length === 0 ? "probe" : `+ ${names}`;
      return words(label, title, `${from} sends ${to} ${title}`, fields);
    }
    case "append-entries-accepted": {
      const { matchIndex: index } = message;
      const sentence = `${from} tells ${to} that it has entry ${index}`;
      return words(`has ${index}`, `accepted up to ${index}`, sentence, `, match ${index}`);
    }
    case "append-entries-rejected": {
      const { prevLogIndex: index, conflictIndex, conflictTerm } = message;
      const sentence = `${from} tells ${to} that its entry ${index} is missing or different`;
      const fields = `, not after ${index}, conflict ${conflictIndex}/${conflictTerm}`;
      return words(`lacks ${index}`, `rejected after ${index}`, sentence, fields);
    }
    case "heartbeat-request":
    case "heartbeat-response": {
      const { context } = message;
      const reads = context.length === 0 ? "" : `, for ${readsText(context, " and ")}`;
      if (message.kind === "heartbeat-response") {
        return words("ack", "heartbeat answered", `${from} answers the heartbeat of ${to}`, reads);
      }
      const sentence = `${from} sends ${to} a heartbeat of term ${term}`;
      return words("heartbeat", "heartbeat", sentence, `, commit ${message.leaderCommit}${reads}`);
    }
    default:
      return describeOther(message);
  }
}

function describeOther(
  message: Extract<Message, { readonly kind: `${"install" | "timeout" | "read"}-${string}` }>,
): MessageWords {
  const sent = (label: string, title: string, fields = ""): MessageWords =>
    words(label, title, `${message.from} sends ${message.to} ${title}`, fields);
  switch (message.kind) {
    case "install-snapshot-request": {
      const title = `InstallSnapshot up to ${message.snapshot.lastIndex}`;
      return sent("snapshot", title, `, ${snapshotText(message.snapshot)}`);
    }
    case "timeout-now-request":
      return sent("TimeoutNow", "TimeoutNow");
    case "read-index-request":
      return sent(`read ${message.read}?`, `ReadIndex for ${message.read}`, `, ${message.read}`);
    case "read-index-response": {
      const { from, to, read, index } = message;
      const title = `${read} may be answered at ${index}`;
      return words(
        `read at ${index}`,
        title,
        `${from} tells ${to}: ${title}`,
        `, ${read} at ${index}`,
      );
    }
  }
}

/** A message's kind, as in the schedule syntax, and all its fields but sender and receiver. */
export function messageText(message: Message): string {
  const answer = "voteGranted" in message ? `${message.voteGranted ? "granted" : "refused"}, ` : "";
  return `${messageName(message)} ${answer}term ${message.term}${describeMessage(message).fields}`;
}

/** An action in a few words, without the server. */
export function actionTitle(action: Action): string {
  switch (action.kind) {
    case "deliver":
      return describeMessage(action.message).title;
    case "duplicate":
      return `${describeMessage(action.message).title}, a copy`;
    case "drop":
      return `${describeMessage(action.message).title} is lost`;
    case "partition":
      return `the network splits: ${action.groups.map((group) => group.join(" ")).join(" | ")}`;
    case "heal":
      return "the network is whole again";
    case "propose":
      return `a client proposes ${action.command}`;
    case "propose-batch":
      return `clients propose ${action.commands.join(", ")}`;
    case "read":
      return `a client asks for read ${action.read}`;
    case "configure":
      return `change of members to ${action.target}`;
    case "transfer":
      return `request to hand over to ${action.peer}`;
    case "snapshot-sent":
    case "snapshot-failed":
      return `snapshot to ${action.peer} ${action.kind === "snapshot-sent" ? "sent" : "failed"}`;
    case "disconnect":
      return `connection to ${action.peer} breaks`;
    case "flush":
      return "write done";
    default:
      return action.kind.replace("-", " ");
  }
}

const DELIVERY = {
  deliver: "",
  duplicate: ", and a copy stays in flight",
  drop: ", but it is lost",
};

/** An action with the servers involved, without a full stop. */
export function actionSentence(action: Action): string {
  if ("message" in action) return describeMessage(action.message).sentence + DELIVERY[action.kind];
  const title = action.kind === "timeout" ? "election timeout" : actionTitle(action);
  return "server" in action ? `At ${action.server}: ${title}` : title.replace("the", "The");
}

/** The effects worth describing: those of a completed write would be noise. */
export function notableEffects({ steps }: WorldStep): readonly Effect[] {
  return steps.flatMap((step) => (step.event.kind === "persisted" ? [] : step.effects));
}
