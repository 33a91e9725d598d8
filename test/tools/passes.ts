/** The files that have passed in an unfinished release check, so that the next one can resume. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { SEED } from "./seed.ts";
import { filesIn } from "./working-tree.ts";

/** The number of passed tests in each file, by its path. */
type Counts = Readonly<Record<string, number>>;

/** A hash of all that a pass depends on. `describe` gives what counts of a file. */
function hashOf(root: string, describe: (path: string) => unknown): string {
  const commit = execFileSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" });
  const hash = createHash("sha256");
  hash.update(JSON.stringify([commit, SEED, process.version, process.env["NODE_OPTIONS"]]));
  for (const path of [...filesIn(root), "node_modules/.package-lock.json"]) {
    hash.update(JSON.stringify([path, describe(join(root, path))]));
  }
  return hash.digest("hex");
}

const contentOf = (path: string): unknown => [statSync(path).mode, readFileSync(path, "base64")];
const timeOf = (path: string): number => statSync(path).mtimeMs;

export class Passes {
  /** The passes of earlier runs on the same tree, with the same seed. */
  readonly earlier: Counts = {};
  readonly #root: string;
  readonly #file: string;
  readonly #times: string;
  readonly #key: string;

  constructor(root: string) {
    this.#root = root;
    this.#file = join(root, ".tmp/release-check.json");
    this.#times = hashOf(root, timeOf);
    this.#key = hashOf(root, contentOf);
    const saved = existsSync(this.#file) ? JSON.parse(readFileSync(this.#file, "utf8")) : {};
    if (saved.key === this.#key) this.earlier = saved.counts;
  }

  /** Whether a file was written since the start, even if it has its old content again. */
  get hasTreeChanged(): boolean {
    return hashOf(this.#root, timeOf) !== this.#times;
  }

  /** Stores the passes of this run beside the earlier ones, unless they may be of other code. */
  save(own: Counts): void {
    if (this.hasTreeChanged) return;
    const text = JSON.stringify({ key: this.#key, counts: { ...this.earlier, ...own } });
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(`${this.#file}.new`, text, { flush: true });
    renameSync(`${this.#file}.new`, this.#file);
  }

  /** The check has passed, so the next one begins anew. */
  clear(): void {
    rmSync(this.#file, { force: true });
  }
}
