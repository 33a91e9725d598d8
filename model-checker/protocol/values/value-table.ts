/**
 * Gives plain values numbers, by hash-consing. The number of a value is its *variant*, and tells
 * apart whatever a function could: the order of keys, locks, and whether two fields are one object.
 * All variants of equal data have the same *normal form*, which is a variant too.
 */
import { Int32List } from "../../../lib/tables/growable.ts";
import { Tuples } from "../../../lib/tables/tuples.ts";
import {
  isPlainScalar,
  type Lock,
  lockOf,
  NotPlainError,
  whatCopiesLose,
  whyNotPlain,
} from "../plain-data.ts";
import { type Fields, isObject, setPlainField } from "./packed.ts";

/**
 * The kinds of node, with their contents:
 * - `[LIST, lock, item, ...]`
 * - `[RECORD, lock, key, field, ...]`
 * - `[GRAPH, tree, visit, first visit, ...]`: a tree in which some objects are the same. The visits
 *   of objects are counted depth first, and a repeated object is not entered again.
 */
const [LIST, RECORD, GRAPH] = [0, 1, 2];
const LOCKS: readonly (Lock | null)[] = [null, "freeze", "seal", "preventExtensions"];
const UNKNOWN = -1;
/** A Map would take -0 for 0. */
const MINUS_ZERO = Symbol();

/** The objects of one value that a walk has met. */
interface Visits {
  readonly first: Map<object, number>;
  /** By visit: its node, or `UNKNOWN` while the walk is inside that object. */
  readonly nodes: number[];
  readonly repeats: number[];
  readonly isPlain: boolean;
}

/** The copies that were made of a graph's objects, by visit. */
interface GraphCopy {
  readonly graph: number;
  readonly objects: unknown[];
  /** The place in the graph's node of the next repeated visit. */
  at: number;
}

/** Scalars have negative numbers, and objects have the numbers of their nodes. */
export class ValueTable {
  /** The first object met by `variantOf` that can do more than its copy, in words; or null. */
  inexact: string | null = null;
  private readonly scalarIds = new Map<unknown, number>();
  private readonly scalars: unknown[] = [];
  private readonly nodes = new Tuples();
  private readonly normalForms = new Int32List();

  /**
   * @throws NotPlainError unless `value` is plain data. It is faster if that is `known` already.
   */
  variantOf(value: unknown, known?: "plain"): number {
    if (!isObject(value)) return this.scalarOf(value);
    const visits: Visits = { first: new Map(), nodes: [], repeats: [], isPlain: known === "plain" };
    const tree = this.visit(value, visits);
    return visits.repeats.length === 0 ? tree : this.intern([GRAPH, tree, ...visits.repeats]);
  }

  /** A faster `variantOf` for data that is known to be plain. It ignores locks and sharing. */
  treeOf(value: unknown): number {
    return isObject(value) ? this.nodeOf(value, 0, null) : this.scalarOf(value);
  }

  /** Whether one object is in two places of the variant. */
  hasSharing(variant: number): boolean {
    return variant >= 0 && this.nodes.at(variant, 0) === GRAPH;
  }

  normalFormOf(variant: number): number {
    if (variant < 0) return variant;
    const known = this.normalForms.data[variant] as number;
    if (known !== UNKNOWN) return known;
    const normal = this.normalised(variant);
    this.normalForms.data[variant] = normal;
    return normal;
  }

  /** A new value, which shares no object with any other. */
  copyOf(variant: number): unknown {
    if (!this.hasSharing(variant)) return this.build(variant, null);
    return this.build(this.nodes.at(variant, 1), { graph: variant, objects: [], at: 2 });
  }

  private scalarOf(value: unknown): number {
    const key = Object.is(value, -0) ? MINUS_ZERO : value;
    const known = this.scalarIds.get(key);
    if (known !== undefined) return known;
    if (!isPlainScalar(value)) throw new NotPlainError(`a value ${whyNotPlain(value)}`);
    const id = -this.scalars.push(value);
    this.scalarIds.set(key, id);
    return id;
  }

  private visit(value: unknown, visits: Visits | null): number {
    if (!isObject(value)) return this.scalarOf(value);
    if (visits === null) return this.nodeOf(value, 0, null);
    const visit = visits.nodes.push(UNKNOWN) - 1;
    const first = visits.first.get(value);
    if (first !== undefined) {
      if (visits.nodes[first] === UNKNOWN) throw new NotPlainError("a value contains itself");
      visits.repeats.push(visit, first);
      return visits.nodes[first] as number;
    }
    const why = visits.isPlain ? null : whyNotPlain(value);
    if (why !== null) throw new NotPlainError(`a value ${why}`);
    if (!visits.isPlain) this.inexact ??= whatCopiesLose(value);
    visits.first.set(value, visit);
    visits.nodes[visit] = this.nodeOf(value, LOCKS.indexOf(lockOf(value)), visits);
    return visits.nodes[visit];
  }

  private nodeOf(value: Fields, lock: number, visits: Visits | null): number {
    if (Array.isArray(value)) {
      const list = [LIST, lock];
      for (let i = 0; i < value.length; i++) list.push(this.visit(value[i], visits));
      return this.intern(list);
    }
    const record = [RECORD, lock];
    for (const key in value) record.push(this.scalarOf(key), this.visit(value[key], visits));
    return this.intern(record);
  }

  private intern(node: readonly number[]): number {
    const id = this.nodes.intern(node);
    if (id === this.normalForms.length) this.normalForms.push(UNKNOWN);
    return id;
  }

  private normalised(variant: number): number {
    const node = this.nodes.listOf(variant);
    if (node[0] === GRAPH) return this.normalFormOf(node[1] as number);
    if (node[0] === LIST) {
      return this.intern([LIST, 0, ...node.slice(2).map((item) => this.normalFormOf(item))]);
    }
    const keyPlaces: number[] = [];
    for (let at = 2; at < node.length; at += 2) keyPlaces.push(at);
    keyPlaces.sort((a, b) => (node[b] as number) - (node[a] as number));
    const record = [RECORD, 0];
    for (const at of keyPlaces) {
      record.push(node[at] as number, this.normalFormOf(node[at + 1] as number));
    }
    return this.intern(record);
  }

  private build(id: number, copy: GraphCopy | null): unknown {
    if (id < 0) return this.scalars[-1 - id];
    if (copy === null) return this.buildObject(id, null);
    const { graph, objects, at } = copy;
    const visit = objects.push(null) - 1;
    if (at < this.nodes.lengthOf(graph) && this.nodes.at(graph, at) === visit) {
      copy.at += 2;
      return objects[this.nodes.at(graph, at + 1)];
    }
    objects[visit] = this.buildObject(id, copy);
    return objects[visit];
  }

  private buildObject(id: number, copy: GraphCopy | null): object {
    const { nodes, scalars } = this;
    const length = nodes.lengthOf(id);
    const lock = LOCKS[nodes.at(id, 1)] as Lock | null;
    if (nodes.at(id, 0) === LIST) {
      const list: unknown[] = [];
      for (let at = 2; at < length; at++) list.push(this.build(nodes.at(id, at), copy));
      return locked(list, lock);
    }
    const record: Record<string, unknown> = {};
    for (let at = 2; at < length; at += 2) {
      const key = scalars[-1 - nodes.at(id, at)] as string;
      setPlainField(record, key, this.build(nodes.at(id, at + 1), copy));
    }
    return locked(record, lock);
  }
}

function locked(value: object, lock: Lock | null): object {
  return lock === null ? value : (Object[lock] as (it: object) => object)(value);
}
