/** The permutations that a search uses, and how they act on the values of a `ValueTable`. */
import { RenameError } from "../protocol/plain-data.ts";
import type { NamePermutation } from "../protocol/symmetry.ts";
import type { ValueTable } from "../protocol/values/value-table.ts";
import type { Rename } from "../search/intern-table.ts";

/** One permutation, as it acts on numbers. */
export interface Renaming {
  readonly names: NamePermutation;
  /** By the position of a process: the position of its image. */
  readonly to: readonly number[];
  /** The normal form of the image of a normal form. */
  imageOf(normal: number): number;
}

export class NameGroup {
  /** The identity comes first. */
  readonly permutations: readonly NamePermutation[];
  /**
   * Every permutation is a product of these, so a table that is closed under them has all images.
   */
  readonly generators: Renaming[] = [];
  readonly rename: Rename;
  private readonly names: readonly string[];
  private readonly values: ValueTable;
  private readonly places: ReadonlyMap<string, number>;
  /** By generator and permutation: that permutation, followed by the generator. */
  private readonly products: (readonly number[])[] = [];
  /** The permutations, each after one from which a generator leads to it. */
  private readonly generated = new Set([0]);
  private readonly orbits = new Map<number, readonly number[] | null>();

  constructor(
    names: readonly string[],
    permutations: readonly NamePermutation[],
    rename: Rename,
    values: ValueTable,
  ) {
    this.names = names;
    this.permutations = permutations;
    this.rename = rename;
    this.values = values;
    const all = permutations.map((it) => this.positionsAfter(it));
    this.places = new Map(all.map((it, place) => [it.join(), place]));
    for (const [place, permutation] of permutations.entries()) {
      if (!this.generated.has(place)) this.addGenerator(this.renamingBy(permutation), all);
    }
  }

  renamingBy(names: NamePermutation): Renaming {
    const { values } = this;
    const images = new Map<number, number>();
    const imageOf = (normal: number): number => {
      const known = images.get(normal);
      if (known !== undefined) return known;
      const image = this.normalFormOf(this.rename(values.copyOf(normal), names));
      images.set(normal, image);
      return image;
    };
    return { names, to: this.positionsAfter(names), imageOf };
  }

  /**
   * Whether every product of generators that equals `names` takes `value` to `image`. The merging
   * is confirmed only for such images, and a protocol's own `rename` may give the search others.
   */
  isImage(value: unknown, names: NamePermutation, image: unknown): boolean {
    const place = this.places.get(this.positionsAfter(names).join());
    // The search only tries this permutation, to find that it changes the initial state.
    if (place === undefined) return true;
    const normal = this.normalFormOf(value);
    if (!this.orbits.has(normal)) this.orbits.set(normal, this.orbitOf(normal));
    return this.orbits.get(normal)?.[place] === this.normalFormOf(image);
  }

  /** The images by permutation. Null if two products for one permutation give different images. */
  private orbitOf(normal: number): readonly number[] | null {
    const images = [normal];
    for (const place of this.generated) {
      for (const [g, { imageOf }] of this.generators.entries()) {
        const product = this.products[g]?.[place] as number;
        const image = imageOf(images[place] as number);
        images[product] ??= image;
        if (images[product] !== image) return null;
      }
    }
    return images;
  }

  private addGenerator(generator: Renaming, all: readonly (readonly number[])[]): void {
    const products = all.map((first) =>
      this.places.get(first.map((it) => generator.to[it]).join()),
    );
    if (products.includes(undefined)) {
      throw new RenameError(
        "protocol.rename keeps the initial state under two permutations, " +
          "but not under both at once",
      );
    }
    this.generators.push(generator);
    this.products.push(products as number[]);
    for (const place of this.generated) {
      for (const row of this.products) this.generated.add(row[place] as number);
    }
  }

  private normalFormOf(renamed: unknown): number {
    try {
      return this.values.normalFormOf(this.values.variantOf(renamed));
    } catch (error) {
      throw new RenameError(`after protocol.rename, ${(error as Error).message}`);
    }
  }

  private positionsAfter(permutation: NamePermutation): readonly number[] {
    return this.names.map((name) => this.names.indexOf(permutation.get(name) ?? name));
  }
}
