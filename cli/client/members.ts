/** `quorate members [ACTION]`: prints or changes the members of the cluster. */
import * as Argument from "effect/cli/Argument";
import * as Flag from "effect/cli/Flag";
import { isMember, isVoter } from "../../kernel/index.ts";
import { Failed, type PromiseClient } from "../../service/client/index.ts";
import { memberIds } from "../../shell/base/names.ts";
import { UsageError } from "../common/exit-codes.ts";
import { positional } from "../common/flags.ts";
import { type Member, parseMember } from "../common/member-text.ts";
import { tableLines } from "../common/table.ts";
import { type Advise, type ClientContext, clientCommand, type Output } from "./client-command.ts";
import { clusterStatus, type Members } from "./cluster-status.ts";

const WAIT_SECONDS = 60;
const NOTICE_MS = 3000;

const ABOUT = `Print the members, or change them

  list                             print the members and their addresses (default)
  add ID=HOST:PORT@URL             add a learner, which receives the log and does not vote;
                                   or store another address of a member
  promote ID                       make a learner a voter, once it is up to date
  remove ID                        remove a member
  replace ID ID=HOST:PORT@URL      replace the first by the second, once that is up to date
  replace ID                       bring back a member that now runs on an empty directory

promote and replace wait until the new server has applied the log and has the leader's state.
That takes longer with more data, so their default deadline is ${WAIT_SECONDS} seconds.

Nothing can undo a change whose majority never answers. So the leader refuses a change if
servers that must agree have not answered lately, and names them.`;

/** The arguments of each action. */
const EXPECTED: ReadonlyMap<string, string> = new Map([
  ["list", ""],
  ["add", "ID=HOST:PORT@URL"],
  ["promote", "ID"],
  ["remove", "ID"],
  ["replace", "ID ID=HOST:PORT@URL"],
]);

const parameters = {
  words: positional("action", "list, add, promote, remove or replace, with its arguments").pipe(
    Argument.variadic({ min: 0 }),
  ),
  force: Flag.Boolean("force").pipe(
    Flag.withDescription("Change the members although servers that must agree are silent"),
    Flag.withDefault(false),
  ),
};

interface Given {
  readonly words: readonly string[];
  readonly force: boolean;
}

/** @throws UsageError if the text is not a server with its addresses. */
function memberOf(text: string): Member {
  const member = parseMember(text);
  if (typeof member === "string") throw new UsageError(`${JSON.stringify(text)}: ${member}`);
  return member;
}

async function list(context: ClientContext): Promise<Output> {
  const { members, leaderId } = await clusterStatus(context);
  const { voters, outgoingVoters, learners, addresses } = members;
  const roleOf = (id: string): string => {
    if (members.returning?.includes(id)) return "learner (returning)";
    if (voters.includes(id)) return outgoingVoters.includes(id) ? "voter (joint)" : "voter";
    if (outgoingVoters.includes(id)) return "leaving voter";
    return learners.includes(id) ? "learner" : "not a member";
  };
  const ids = [...new Set(memberIds(members))];
  const rows = ids.map((id) => {
    const address = addresses.find((it) => it.id === id);
    return [id, roleOf(id), address?.peer ?? "?", address?.client ?? "?"];
  });
  const head = ["server", "role", "peers at", "clients at"];
  return {
    text: tableLines([head, ...rows]).join("\n"),
    json: members,
    ...(leaderId === null && { note: STALE }),
  };
}

const STALE = "no server that answers serves under a leader, so the members may be others";

/** The members, according to a server that serves. */
async function servedMembers(client: PromiseClient): Promise<Members> {
  const first = await client.members.list();
  if (!first.isStale) return first;
  // A read waits for a leader, or says why there is none.
  await client.list({ limit: 1 });
  const second = await client.members.list();
  if (second.isStale) throw new Failed({ code: "not-ready", message: STALE });
  return second;
}

async function change(
  { client }: ClientContext,
  words: readonly string[],
  force: boolean,
): Promise<string> {
  const [action, first, second] = words;
  if (action === "replace" && first !== undefined && second === undefined) {
    const members = await servedMembers(client);
    if (!isMember(members, first))
      throw new UsageError(`replace: ${first} is not a member: add it with quorate members add`);
    const known = members.addresses.find(({ id }) => id === first);
    if (known === undefined)
      throw new UsageError(`replace: ${first} has no address: expected ID ID=HOST:PORT@URL`);
    await client.members.replace(first, known, { force });
    return `${first} is back, and serves`;
  }
  const expected = EXPECTED.get(action ?? "");
  if (expected === undefined) {
    throw new UsageError(`${action}: expected ${[...EXPECTED.keys()].join(", ")}`);
  }
  const wants = expected === "" ? 1 : 1 + expected.split(" ").length;
  if (words.length !== wants || first === undefined) {
    const got = words.slice(1).join(" ") || "nothing";
    throw new UsageError(`${action}: expected ${expected || "nothing"}, got ${got}`);
  }
  const { members } = client;
  switch (action) {
    case "add": {
      const { id, peer } = memberOf(first);
      const before = await servedMembers(client);
      await members.add(memberOf(first), { force });
      if (isVoter(before, id)) return `${id} stays a voter, and is expected at ${peer} now`;
      return `${id} is a learner now: promote it once it is up to date`;
    }
    case "promote":
      await members.promote(first, { force });
      return `${first} is a voter now`;
    case "remove":
      await members.remove(first, { force });
      return `${first} is no longer a member: stop it`;
    default:
      await members.replace(first, memberOf(second as string), { force });
      if (memberOf(second as string).id === first) return `${first} is back, and serves`;
      return (
        `${memberOf(second as string).id} is a voter now, ` +
        `and ${first} is no longer a member: stop it`
      );
  }
}

async function run(context: ClientContext, { words, force }: Given): Promise<Output> {
  const [action = "list"] = words;
  if (action === "list" && words.length <= 1) return list(context);
  const notice = "waits until the new server has applied the log, and has the leader's state";
  const timer = waitsForServer({ words, force })
    ? setTimeout(() => process.stderr.write(`quorate members: ${notice}\n`), NOTICE_MS)
    : undefined;
  const text = await change(context, words, force).finally(() => clearTimeout(timer));
  return { text, json: { done: true } };
}

function waitsForServer({ words: [action], force }: Given): boolean {
  return !force && (action === "promote" || action === "replace");
}

/** The refusals with which a leader ends its wait for a server, shortly before the deadline. */
const AFTER_A_WAIT: ReadonlySet<string> = new Set([
  "not-caught-up",
  "silent",
  "change-in-progress",
]);

/** A change has several steps, and the same command continues after the last one that is done. */
function adviseOf({ words: [action = "list"] }: Given): Advise {
  return (error) => {
    if (action === "list") return null;
    if (error instanceof Failed && !error.isLate) {
      // A removal waits for no server.
      if (action === "remove" || !AFTER_A_WAIT.has(error.code)) return null;
    }
    return (
      "unless quorate members shows the change as done, run this command again to finish it; " +
      "--deadline SECONDS lets it wait longer"
    );
  };
}

export const command = clientCommand("members", ABOUT, parameters, run, adviseOf, (given) =>
  waitsForServer(given) ? WAIT_SECONDS : undefined,
);
