/**
 * Zyzzyva's view change, for one slot (Abraham, Gueta, Malkhi, Alvisi, Kotla and Martin, "Revisiting
 * Fast Practical Byzantine Fault Tolerance", 2017). A new primary prefers a commit certificate to
 * f + 1 speculative votes, even if the certificate is older. So the Byzantine replica z can undo a
 * request that completed on the fast path. Only z, the primary of view 1, lies. The client takes
 * the fast path only, and so it is z that reveals a certificate.
 * FIXED=1: the evidence of the later view wins, and the certificate wins a tie.
 */
import {
  type ByzantineMessage,
  type Protocol,
  type ProtocolBounds,
  toAll,
} from "../../model-checker/protocol/protocol.ts";

const isFixed = process.env["FIXED"] === "1";
const honest = ["a", "b", "c"];
const values = ["x", "y"];
const primaries: Readonly<Record<number, string>> = { 1: "z", 2: "a", 3: "b" };

type Vote = { readonly view: number; readonly value: string };
type Report = { readonly vote: Vote | null; readonly certificate: Vote | null };
interface Process {
  view: number;
  /** The last request that this replica executed speculatively. */
  vote: Vote | null;
  /** At a new primary: the view-change messages by sender. */
  reports: Readonly<Record<string, Report>>;
  /** At the client: the latest response of each replica. */
  responses: Readonly<Record<string, Vote>>;
  /** At the client: the requests that completed in this slot. */
  completed: readonly string[];
}
type Message =
  | { kind: "order" | "response"; view: number; value: string }
  | { kind: "viewChange"; view: number; report: Report };

function choose(reports: readonly Report[]): string | undefined {
  const latestFirst = (votes: (Vote | null)[]) =>
    votes.filter((it) => it !== null).sort((one, other) => other.view - one.view);
  const certificate = latestFirst(reports.map((it) => it.certificate))[0];
  const votes = latestFirst(reports.map((it) => it.vote));
  const seconded = votes.find((vote, i) => votes.slice(0, i).some((it) => it.value === vote.value));
  if (isFixed && seconded && seconded.view > (certificate?.view ?? 0)) return seconded.value;
  return (certificate ?? seconded)?.value;
}

function execute(replica: Process, vote: Vote) {
  Object.assign(replica, { view: vote.view, vote, reports: {} });
  return toAll<Message>(["client"], { kind: "response", ...vote });
}

function collect(name: string, primary: Process, view: number, from: string, report: Report) {
  if (view !== primary.view || primary.vote?.view === view) return [];
  primary.reports = { ...primary.reports, [from]: report };
  const reports = Object.keys(primary.reports)
    .sort()
    .map((it) => primary.reports[it] as Report);
  if (reports.length < 3) return [];
  const vote = { view, value: choose(reports) ?? "x" };
  const backups = honest.filter((it) => it !== name);
  return [...execute(primary, vote), ...toAll<Message>(backups, { kind: "order", ...vote })];
}

function receive(name: string, self: Process, message: Message, from: string) {
  if (message.kind === "viewChange") return collect(name, self, message.view, from, message.report);
  const { view, value } = message;
  if (message.kind === "order") {
    return view >= self.view && self.vote?.view !== view ? execute(self, { view, value }) : [];
  }
  if (view <= (self.responses[from]?.view ?? 0)) return [];
  self.responses = { ...self.responses, [from]: { view, value } };
  const matching = Object.values(self.responses).filter(
    (it) => it.view === view && it.value === value,
  );
  if (matching.length === 4) self.completed = [...new Set([...self.completed, value])];
  return [];
}

function byzantineMessages(): ByzantineMessage<Message>[] {
  const lies: ByzantineMessage<Message>[] = [];
  for (const value of values) {
    const first = { view: 1, value };
    lies.push(...toAll<Message>(honest, { kind: "order", ...first }));
    for (const view of [1, 2, 3])
      lies.push({ to: "client", message: { kind: "response", view, value } });
    for (const view of [2, 3]) {
      const to = primaries[view] as string;
      lies.push({
        to,
        message: { kind: "viewChange", view, report: { vote: first, certificate: null } },
      });
      for (const absent of honest) {
        const response: Message = { kind: "response", ...first };
        const quotes = honest
          .filter((it) => it !== absent)
          .map((from) => ({ from, message: response }));
        const report = { vote: first, certificate: first };
        lies.push({ to, message: { kind: "viewChange", view, report }, quotes });
      }
    }
  }
  return lies;
}

const initial: Process = { view: 1, vote: null, reports: {}, responses: {}, completed: [] };

export const protocol: Protocol<Process, Message> = {
  processes: Object.fromEntries([...honest, "z", "client"].map((name) => [name, initial])),
  inputs: (name, { view }) => (honest.includes(name) && view < 3 ? ["timeout"] : []),
  step(name, before, event) {
    const next = { ...before };
    if (event.kind === "message")
      return { next, sent: receive(name, next, event.message, event.from) };
    const view = before.view + 1;
    const report = { vote: before.vote, certificate: null };
    Object.assign(next, { view, reports: {} });
    if (primaries[view] === name) return { next, sent: collect(name, next, view, name, report) };
    return {
      next,
      sent: toAll<Message>([primaries[view] as string], { kind: "viewChange", view, report }),
    };
  },
  byzantineMessages,
  always: {
    "only one request completes": {
      over: "process",
      holds: ({ completed }) => completed.length < 2,
    },
  },
};

export const bounds: ProtocolBounds = { network: "unordered-duplicating", byzantine: ["z"] };
