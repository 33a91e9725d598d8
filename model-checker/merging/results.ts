/**
 * Results of calls as numbers. Two results get the same number if a search treats them alike: the
 * order of two messages to different processes, for example, makes no difference.
 */
import { Tuples } from "../../lib/tables/tuples.ts";
import type { Renaming } from "./name-group.ts";

/** The result of a call that throws, or returns something malformed. */
export const FAILED = -1;

const [TEXT, NAME, VALUE, LIST, BAG] = [0, 1, 2, 3, 4];

/** A result is a tree, whose leaves are texts, names and the user's values. */
export class Results {
  private readonly nodes = new Tuples();
  private readonly texts = new Map<string, number>();
  private readonly images = new Map<Renaming, number[]>();

  /** No permutation changes a text. */
  text(text: string): number {
    const known = this.texts.get(text);
    if (known !== undefined) return known;
    const id = this.nodes.intern([TEXT, this.texts.size]);
    this.texts.set(text, id);
    return id;
  }

  /** The process at this position. */
  name(position: number): number {
    return this.nodes.intern([NAME, position]);
  }

  value(normal: number): number {
    return this.nodes.intern([VALUE, normal]);
  }

  list(parts: readonly number[]): number {
    return this.nodes.intern([LIST, ...parts]);
  }

  /** A multiset. */
  bag(parts: readonly number[]): number {
    return this.nodes.intern([BAG, ...(parts.length < 2 ? parts : ascending(parts))]);
  }

  imageOf(result: number, renaming: Renaming): number {
    if (result === FAILED) return FAILED;
    const images = this.images.get(renaming) ?? [];
    if (images.length === 0) this.images.set(renaming, images);
    images[result] ??= this.renamed(result, renaming);
    return images[result];
  }

  private renamed(result: number, renaming: Renaming): number {
    const [kind, ...parts] = this.nodes.listOf(result);
    if (kind === TEXT) return result;
    if (kind === NAME) return this.name(renaming.to[parts[0] as number] as number);
    if (kind === VALUE) return this.value(renaming.imageOf(parts[0] as number));
    const images = parts.map((part) => this.imageOf(part, renaming));
    return kind === LIST ? this.list(images) : this.bag(images);
  }
}

function ascending(numbers: readonly number[]): readonly number[] {
  return numbers.toSorted((a, b) => a - b);
}
