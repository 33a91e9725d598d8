/**
 * The local states of a library's servers, and the transitions between them. A library cannot copy
 * its state, so a state is reached by replaying a path of events on a new server. Two paths lead to
 * the same state if their views and digests are equal.
 */
import { namePermutations, renamed } from "../../protocol/symmetry.ts";
import { encode } from "../../search/canonical.ts";
import { namesOf, type Setup, startOf } from "./bounds.ts";
import { eventText } from "./format.ts";
import { startedOutcome, validateOutcome } from "./server-step.ts";
import {
  type Adapter,
  AdapterError,
  type Outcome,
  type Reply,
  type View,
  type WireEvent,
} from "./wire.ts";

export interface LocalState {
  readonly id: number;
  readonly server: string;
  readonly view: View;
  /** The first path that led here. */
  readonly path: readonly WireEvent[];
  /** By the text of the event. */
  readonly transitions: Map<string, Transition>;
  /** By the text of a permutation of names. */
  readonly images: Map<string, LocalState>;
}

export interface Transition {
  readonly from: LocalState;
  readonly event: WireEvent;
  readonly reply: Reply;
  /** Null after a panic. */
  readonly to: LocalState | null;
}

/** One transition in so many is asked for twice. */
const REPEAT_ONE_IN = 16;
/** All permutations of three servers. With fewer, a bug of one server may never be asked for. */
const MAX_IMAGES = 5;

export class LocalStates {
  readonly states: LocalState[] = [];
  /** The transitions to a state that another path had reached before. */
  readonly merges: Transition[] = [];
  private transitionCount = 0;
  private turn = 0;
  readonly adapter: Adapter;
  readonly setup: Setup;
  private readonly byDigest = new Map<string, LocalState>();
  private readonly names: readonly string[];
  /** Without the identity. Empty if the search uses no symmetry. */
  private readonly permutations: readonly ReadonlyMap<string, string>[];

  constructor(adapter: Adapter, setup: Setup, symmetry: boolean) {
    this.names = namesOf(setup);
    this.permutations = namePermutations(symmetry ? [this.names] : []).slice(1);
    this.adapter = adapter;
    this.setup = setup;
  }

  initial(server: string): { readonly state: LocalState; readonly outcome: Outcome } {
    const outcome = startedOutcome(server, this.replay(server, []));
    this.assertRepeats(server, [], outcome);
    return { state: this.intern(server, [], outcome), outcome };
  }

  /** Each is compared with its images under `MAX_IMAGES` permutations, in turn. */
  transition(from: LocalState, event: WireEvent): Transition {
    const known = from.transitions.get(encode(event));
    if (known !== undefined) return known;
    const transition = this.compute(from, event);
    const { permutations } = this;
    for (let i = 0; i < Math.min(MAX_IMAGES, permutations.length); i++) {
      const names = permutations[this.turn++ % permutations.length];
      if (names !== undefined) this.assertSymmetric(transition, names);
    }
    return transition;
  }

  /** Whether symmetry is used, and only some permutations are compared. */
  get assumesSymmetry(): boolean {
    return this.permutations.length > MAX_IMAGES;
  }

  private assertSymmetric(transition: Transition, names: ReadonlyMap<string, string>): void {
    const { from, event, reply, to } = transition;
    const other = this.compute(this.image(from, names), renamed(event, names));
    // The path to a new state is the one just renamed, so its image needs no request.
    if (to?.path.at(-1) === event && other.to !== null) to.images.set(this.keyOf(names), other.to);
    const isImage = other.to === (to && this.image(to, names));
    if (isImage && visibleText(reply, names) === visibleText(other.reply, new Map())) return;
    this.assertRepeats(from.server, [...from.path, event], reply);
    const lines = [transition, other].flatMap((it) => [
      pathText(it.from.server, [...it.from.path, it.event]),
      `  ${encode(it.reply)}`,
    ]);
    throw notSymmetric(lines.join("\n  "));
  }

  private keyOf(names: ReadonlyMap<string, string>): string {
    return this.names.map((name) => names.get(name) ?? name).join();
  }

  private compute(from: LocalState, event: WireEvent): Transition {
    const text = encode(event);
    const known = from.transitions.get(text);
    if (known !== undefined) return known;
    const path = [...from.path, event];
    const reply = this.replay(from.server, path);
    if (this.transitionCount++ % REPEAT_ONE_IN === 0) this.assertRepeats(from.server, path, reply);
    if ("sent" in reply) validateOutcome(this.setup, reply);
    const to = "panic" in reply ? null : this.intern(from.server, path, reply);
    const transition = { from, event, reply, to };
    from.transitions.set(text, transition);
    if (to !== null && to.path !== path) this.merges.push(transition);
    return transition;
  }

  /** A digest cannot be renamed, but the path to it can. */
  image(state: LocalState, names: ReadonlyMap<string, string>): LocalState {
    const text = this.keyOf(names);
    if (text === this.names.join()) return state;
    const known = state.images.get(text);
    if (known !== undefined) return known;
    const [server, path] = [renamed(state.server, names), renamed(state.path, names)];
    const reply = this.replay(server, path);
    if ("panic" in reply) throw notSymmetric(`only ${pathText(server, path)} panics`);
    const image = this.intern(server, path, reply);
    state.images.set(text, image);
    return image;
  }

  /** Leaves the adapter's server at the end of `events`. */
  replay(server: string, events: readonly WireEvent[]): Reply {
    return this.adapter.ask({ server, start: startOf(this.setup, server), events, digest: true });
  }

  /** @throws AdapterError unless `path` gives `reply` once more. */
  assertRepeats(server: string, path: readonly WireEvent[], reply: Reply): void {
    const again = this.replay(server, path);
    if (encode(again) !== encode(reply))
      throw notDeterministic(pathText(server, path), reply, again);
  }

  private intern(server: string, path: readonly WireEvent[], outcome: Outcome): LocalState {
    const { view, digest } = outcome;
    const key = encode([server, digest, view]);
    const known = this.byDigest.get(key);
    if (known !== undefined) return known;
    const id = this.states.length;
    const state = { id, server, view, path, transitions: new Map(), images: new Map() };
    this.byDigest.set(key, state);
    this.states.push(state);
    return state;
  }
}

/** What the search uses of a reply, after a permutation. A panic's text may name a server. */
function visibleText(reply: Reply, names: ReadonlyMap<string, string>): string {
  if ("panic" in reply) return "panic";
  const { view, sent, reads = [], restarted = false } = renamed(reply, names);
  const byLink = Object.fromEntries(Map.groupBy(sent, ({ to }) => to));
  return encode([{ ...view, voters: view.voters?.toSorted() }, byLink, reads, restarted]);
}

export function pathText(server: string, path: readonly WireEvent[]): string {
  return `${server}: ${["start", ...path.map(eventText)].join("; ")}`;
}

export function notDeterministic(run: string, first: unknown, second: unknown): AdapterError {
  return new AdapterError(
    "it is not deterministic: the same events gave two replies. Look for a clock, random " +
      'numbers, a thread, or state that outlives "start".\n' +
      `  ${run}\n  ${encode(first)}\n  ${encode(second)}`,
  );
}

function notSymmetric(evidence: string): AdapterError {
  return new AdapterError(
    'it supports "symmetry", but servers with other names behave differently. A message may hide ' +
      "a name, or the digest may omit state. Try --no-symmetry.\n" +
      `  ${evidence}`,
  );
}
