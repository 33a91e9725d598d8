/**
 * The initial state of an interaction script, and its `deliver-all`. `test/tools/script.ts` runs
 * scripts as tests and describes their syntax. The explorer shows them as stories.
 */
import type { Durable, Entry, Message, ServerId } from "../../../kernel/index.ts";
import { type Bounds, bootstrapDurable, defaultBounds, validateBounds } from "../model/bounds.ts";
import { type Kernel, realKernel } from "../model/kernel.ts";
import { isDeliverable } from "../model/network.ts";
import { start } from "../model/step-process.ts";
import { initialWorld, positionOf, type World } from "../model/world.ts";
import { boundLabel, boundNames, parseBound } from "./trace.ts";

const UNBOUNDED = Number.POSITIVE_INFINITY;

/** No limits. PreVote and CheckQuorum are off, as in the paper. */
export const scriptBounds: Bounds = {
  ...defaultBounds,
  terms: UNBOUNDED,
  log: UNBOUNDED,
  proposals: UNBOUNDED,
  messages: UNBOUNDED,
  crashes: UNBOUNDED,
  duplications: UNBOUNDED,
  loss: true,
  preVote: false,
  checkQuorum: false,
  window: UNBOUNDED,
  batch: UNBOUNDED,
};

/**
 * The world that the lines `bound NAME VALUE` and `durable SERVER term T vote V log ENTRIES` of
 * `head` describe. Its servers run `kernel`.
 * @throws Error where a line is not understood, or the bounds contradict each other.
 */
export function worldOfScript(head: string, kernel: Kernel = realKernel): World {
  const lines = head.split("\n").filter((line) => line.trim() !== "" && !line.startsWith("#"));
  const words = lines.map((line) => line.trim().split(/\s+/));
  const bounds = words.filter(([word]) => word === "bound").reduce(withBound, scriptBounds);
  const error = validateBounds(bounds);
  if (error !== null) throw new Error(error);
  return words.reduce(withDurable, initialWorld(bounds, kernel));
}

function withBound(bounds: Bounds, [, label = "", text = ""]: readonly string[]): Bounds {
  const name = boundNames.find((candidate) => boundLabel(candidate) === label);
  const value = name === undefined ? null : parseBound(name, text);
  if (name === undefined || value === null) throw new Error(`no bound: ${label} ${text}`);
  return { ...bounds, [name]: value };
}

function withDurable(world: World, words: readonly string[]): World {
  if (words[0] === "bound") return world;
  const [word, server = "", term, currentTerm, vote, votedFor = "", log, ...entries] = words;
  const position = positionOf(world, server);
  const config = world.configs[position];
  const isShaped = word === "durable" && term === "term" && vote === "vote" && log === "log";
  if (!isShaped || config === undefined) throw new Error(`not understood: ${words.join(" ")}`);
  const durable: Durable = {
    ...bootstrapDurable(world.bounds, server, world.kernel.initialDurable),
    currentTerm: Number(currentTerm),
    votedFor: votedFor === "none" ? null : votedFor,
    entries: entries.map(parseEntry),
  };
  const { process } = start(world.kernel, config, durable);
  return { ...world, processes: world.processes.with(position, process) };
}

function parseEntry(text: string, position: number): Entry {
  const [term, command] = text.split(":");
  const payload: Entry["payload"] =
    command === undefined ? { kind: "no-op" } : { kind: "command", command };
  return { index: position + 1, term: Number(term), payload };
}

/** What `deliver-all` delivers next: the oldest message among `names`, or among all servers. */
export function nextDelivery(world: World, names: readonly ServerId[]): Message | null {
  const { network, processes } = world;
  const isAmong = ({ from, to }: Message): boolean =>
    names.length === 0 || (names.includes(from) && names.includes(to));
  const found = network.messages.find(
    (message, i) =>
      isAmong(message) &&
      isDeliverable(network, i) &&
      processes[positionOf(world, message.to)]?.kind === "up",
  );
  return found ?? null;
}
