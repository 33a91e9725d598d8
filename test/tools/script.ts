/**
 * Interaction scripts: protocol runs that can be read without reading code. A script is
 *
 *     # A title and what to look at.
 *     bound servers 3
 *     durable n1 term 2 vote none log 1 1:a 2
 *
 *     timeout n1
 *     ----
 *     what that changed
 *
 * Commands are the actions of the schedule syntax, and
 *
 *     deliver-all [SERVERS]      deliver in the order of sending, among SERVERS if given
 *     show SERVERS | logs | network
 *     quietly COMMAND            without saying what it changed
 *     expect SERVER FIELD VALUE  role, term, vote, leader, commit, log or stored
 *
 * Bounds that a script does not set are as wide as possible; PreVote and CheckQuorum are off,
 * as in the paper. In a log, `2` is a no-op of term 2 and `2:a` a command. Every step of every
 * script evaluates all properties, and a violation fails the script.
 */
import type { Entry } from "../../kernel/index.ts";
import { violationOf } from "../../model-checker/raft/model/evaluate.ts";
import {
  type Action,
  environmentStep,
  perform,
  positionOf,
  type World,
  type WorldStep,
} from "../../model-checker/raft/model/world.ts";
import { explain } from "../../model-checker/raft/trace/explain.ts";
import { changesOf } from "../../model-checker/raft/trace/render/changes.ts";
import { entryText, messageText } from "../../model-checker/raft/trace/render/vocabulary.ts";
import { formatAction, parseAction } from "../../model-checker/raft/trace/schedule.ts";
import { nextDelivery, worldOfScript } from "../../model-checker/raft/trace/script.ts";
import { entriesOf } from "../../spec/index.ts";

/** A script while it runs. */
interface Run {
  world: World;
  readonly output: string[];
  /** All steps so far: they tell when things were done. */
  readonly steps: WorldStep[];
  /** Told of every step and the world before it, for tests that check more than a script does. */
  readonly observe: (outcome: WorldStep, before: World) => void;
}

/** The script with the output that its commands have now. Throws where it is wrong. */
export function runScript(text: string, observe: Run["observe"] = () => {}): string {
  const paragraphs = text.trimEnd().split("\n\n");
  const isBlock = (paragraph: string): boolean => paragraph.split("\n").includes("----");
  const head = paragraphs.filter((paragraph) => !isBlock(paragraph)).join("\n");
  const run: Run = { world: worldOf(head), output: [], steps: [], observe };
  const results = paragraphs.map((it) => (isBlock(it) ? runBlock(run, it) : it));
  return `${results.join("\n\n")}\n`;
}

function isComment(line: string): boolean {
  return line.startsWith("#");
}

function runBlock(run: Run, block: string): string {
  const lines = block.split("\n");
  const input = lines.slice(0, lines.indexOf("----"));
  const commands = input.filter((line) => line.trim() !== "" && !isComment(line));
  const before = run.output.length;
  for (const command of commands) {
    try {
      runCommand(run, command, commands.length > 1);
    } catch (error) {
      throw new Error(`"${command}": ${error instanceof Error ? error.message : error}`);
    }
  }
  const output = run.output.slice(before);
  return [...input, "----", ...(output.length === 0 ? ["as expected"] : output)].join("\n");
}

/** The world that the lines outside blocks describe. */
function worldOf(head: string): World {
  const world = worldOfScript(head);
  const violation = violationOf(environmentStep(world));
  if (violation !== null) throw new Error(`the start violates ${violation}`);
  return world;
}

function runCommand(run: Run, command: string, isOneOfMany: boolean): void {
  const [verb = "", ...words] = command.trim().split(/\s+/);
  if (verb === "quietly") {
    const printed = run.output.length;
    runCommand(run, words.join(" "), isOneOfMany);
    run.output.length = printed;
    return;
  }
  if (verb === "deliver-all") return deliverAll(run, words);
  if (verb === "show") return void run.output.push(...words.flatMap((word) => show(run, word)));
  if (verb === "expect") return expectField(run, words);
  const action = parseAction(run.world, command);
  if ("fault" in action) throw new Error(action.fault);
  runAction(run, action, isOneOfMany);
}

/** Lets `action` happen and writes down what it changed, under its own line if `isEchoed`. */
function runAction(run: Run, action: Action, isEchoed: boolean): void {
  const before = run.world;
  const outcome = perform(before, action);
  const lines =
    "refused" in outcome ? [`refused: ${outcome.refused}`] : changesOf(before, action, outcome);
  if (isEchoed) run.output.push(formatAction(before, action));
  run.output.push(...lines.map((line) => (isEchoed ? `  ${line}` : line)));
  if ("refused" in outcome) return;
  run.world = outcome.world;
  run.observe(outcome, before);
  run.steps.push(outcome);
  const violation = violationOf(outcome);
  if (violation === null) return;
  throw new Error(`this violates ${violation}: ${explain(violation, run.steps).sentence}`);
}

function deliverAll(run: Run, names: readonly string[]): void {
  const stranger = names.find((name) => positionOf(run.world, name) === -1);
  if (stranger !== undefined) throw new Error(`there is no server ${stranger}`);
  for (;;) {
    const message = nextDelivery(run.world, names);
    if (message === null) return;
    runAction(run, { kind: "deliver", message }, true);
  }
}

function show({ world }: Run, what: string): readonly string[] {
  if (what === "network") {
    const messages = world.network.messages.map(
      (message) => `${message.from} -> ${message.to}: ${messageText(message)}`,
    );
    return messages.length === 0 ? ["nothing is in flight"] : messages;
  }
  if (what === "logs") {
    return world.configs.map(({ id }) => {
      const fields = fieldsOf(world, id);
      const role = fields["role"] === "leader" ? "leader" : "";
      const commit = `${fields["commit"]}`.padEnd(4);
      return `${id} ${role.padEnd(6)} commit ${commit} log ${fields["log"]}`;
    });
  }
  const { role, term, vote, leader, commit, log, stored } = fieldsOf(world, what);
  const line = `${what}: ${role}, term ${term}, vote ${vote}, leader ${leader}, commit ${commit}`;
  return [`${line}, log ${log}`, ...(stored === log ? [] : [`  stored ${stored}`])];
}

/** The fields that scripts can assert. Volatile fields are `none` while a server is down. */
function fieldsOf(world: World, server: string): Readonly<Record<string, string>> {
  const process = world.processes[positionOf(world, server)];
  if (process === undefined) throw new Error(`there is no server ${server}`);
  const stored = logText(process.durable.entries);
  if (process.kind === "down") {
    const { currentTerm, votedFor } = process.durable;
    const vote = votedFor ?? "none";
    const [role, leader, commit] = ["down", "none", "none"];
    return { role, term: `${currentTerm}`, vote, leader, commit, log: stored, stored };
  }
  const { state } = process;
  return {
    role: state.role.kind,
    term: String(state.currentTerm),
    vote: state.votedFor ?? "none",
    leader: state.leaderId ?? "none",
    commit: String(state.commitIndex),
    log: logText(entriesOf(state.log)),
    stored,
  };
}

function logText(entries: readonly Entry[]): string {
  return entries.length === 0 ? "empty" : entries.map(entryText).join(" ");
}

function expectField({ world }: Run, [server = "", field = "", ...value]: readonly string[]): void {
  const found = fieldsOf(world, server)[field];
  if (found === undefined) throw new Error(`a server has no ${field}`);
  const wanted = value.join(" ");
  if (found !== wanted) throw new Error(`the ${field} of ${server} is ${found}, not ${wanted}`);
}
