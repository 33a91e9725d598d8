/**
 * `--checkpoint FILE`: saves a search that stops early, so that the same command resumes it. The
 * file is a list of blocks, each with its length and checksum. The first describes the search.
 */
import { createHash } from "node:crypto";
import {
  closeSync,
  fstatSync,
  fsyncSync,
  globSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { fileURLToPath } from "node:url";
import { crc32 } from "node:zlib";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { defaultBounds } from "../../model-checker/raft/model/bounds.ts";
import { boundLabel, boundNames } from "../../model-checker/raft/trace/trace.ts";
import { type Checkpoint, CheckpointError } from "../../model-checker/search/checkpoint.ts";

/** How each file begins. */
const MAGIC = "quorate search 2\n";
/** Before each block: its bytes, and their checksum. */
const HEAD_BYTES = 8;

/** The parameters of a search, by the names that a user knows. */
type SearchParameters = Readonly<Record<string, string>>;

/** The parameters that must be equal to resume a search. */
export function searchParameters(
  { bounds, symmetry, reduce, conform, from, properties = "all", witnesses = [] }: CheckOptions,
  bug: string | null,
): SearchParameters {
  const flags = boundNames.map((name) => [
    `--${boundLabel(name)}`,
    String(bounds[name] ?? defaultBounds[name]),
  ]);
  return {
    version: version(),
    ...Object.fromEntries(flags),
    "--bug": bug ?? "none",
    "--no-symmetry": symmetry === false ? "on" : "off",
    "--no-reduce": reduce === false ? "on" : "off",
    "--conform": conform ? "on" : "off",
    "--from":
      from === undefined
        ? "nothing"
        : digestOf([JSON.stringify({ ...from, isOfScope: undefined })]),
    "--properties": properties,
    witnesses: witnesses.join(", ") || "none",
  };
}

function digestOf(texts: readonly (string | Buffer)[]): string {
  const hash = createHash("sha256");
  for (const text of texts) hash.update(text).update("\0");
  return hash.digest("hex").slice(0, 16);
}

/** A digest of the code that decides a search. */
function version(): string {
  const root = fileURLToPath(new URL(".", import.meta.resolve("quorate/package.json")));
  const isSource = import.meta.url.endsWith(".ts");
  const checker = isSource ? "{kernel,state-machine,spec,lib,model-checker}/**/*.ts" : "dist/cli/*";
  const files = globSync([checker, "tla/*.tla"], { cwd: root }).sort();
  return digestOf(files.flatMap((file) => [file, readFileSync(root + file)]));
}

export class CheckpointFile implements Checkpoint {
  readonly isUsed: boolean;
  /** Called before the search is written, which may take a while. */
  onWrite: () => void = () => {};
  private readonly file: string;
  private readonly parameters: SearchParameters;
  private writeError: string | null = null;
  private source = -1;
  private target = -1;
  private at = 0;

  /** @throws CheckpointError if the file is no checkpoint of this search. */
  constructor(file: string, parameters: SearchParameters) {
    this.file = file;
    this.parameters = parameters;
    this.isUsed = (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0;
    if (this.isUsed) this.open();
  }

  private open(): void {
    const { file } = this;
    this.source = openSync(file, "r");
    const magic = Buffer.alloc(MAGIC.length);
    readSync(this.source, magic, 0, magic.length, 0);
    if (magic.toString() !== MAGIC) throw new CheckpointError(`${file} is not a checkpoint`);
    this.at = magic.length;
    const saved: Partial<SearchParameters> = JSON.parse(this.block().toString());
    if (saved["version"] !== this.parameters["version"]) {
      const why = "was written by another version of quorate. Delete it to begin anew";
      throw new CheckpointError(`${file} ${why}`);
    }
    const differences = Object.entries(this.parameters)
      .filter(([name, value]) => saved[name] !== value)
      .map(([name, value]) => `${name} is ${saved[name]} there, and ${value} here`);
    if (differences.length === 0) return;
    throw new CheckpointError(
      `${file} is the checkpoint of another search: ${differences.join("; ")}`,
    );
  }

  private block(): Buffer<ArrayBuffer> {
    const head = this.bytes(HEAD_BYTES);
    const block = this.bytes(head.readUInt32LE(0));
    if (crc32(block) === head.readUInt32LE(4)) return block;
    throw new CheckpointError(`${this.file} is damaged before byte ${this.at}`);
  }

  private bytes(count: number): Buffer<ArrayBuffer> {
    if (this.at + count > fstatSync(this.source).size) {
      throw new CheckpointError(`${this.file} is damaged: it ends too early`);
    }
    const buffer = Buffer.from(new ArrayBuffer(count));
    readSync(this.source, buffer, 0, count, this.at);
    this.at += count;
    return buffer;
  }

  read(): Int32Array<ArrayBuffer> {
    return new Int32Array(this.block().buffer);
  }

  /** `finish` reports a write error: the result so far matters more than the file. */
  write(block: Int32Array): void {
    if (this.writeError !== null) return;
    try {
      if (this.target === -1) {
        this.onWrite();
        this.target = openSync(this.part, "w", 0o600);
        writeSync(this.target, MAGIC);
        this.put(Buffer.from(JSON.stringify(this.parameters)));
      }
      this.put(Buffer.from(block.buffer, block.byteOffset, block.byteLength));
    } catch (error) {
      this.writeError = (error as Error).message;
    }
  }

  private get part(): string {
    return `${this.file}.part`;
  }

  private put(bytes: Buffer): void {
    const head = Buffer.alloc(HEAD_BYTES);
    head.writeUInt32LE(bytes.length, 0);
    head.writeUInt32LE(crc32(bytes), 4);
    for (const part of [head, bytes]) {
      for (let done = 0; done < part.length;) done += writeSync(this.target, part, done);
    }
  }

  /** Closes the file, and deletes it if the search is complete. Returns a hint for the user. */
  finish({ verdict, stoppedBy }: Pick<CheckResult, "verdict" | "stoppedBy">): string | null {
    const { file, part, source, target } = this;
    if (source !== -1) closeSync(source);
    if (target !== -1) {
      if (this.writeError === null) fsyncSync(target);
      closeSync(target);
      if (this.writeError === null) renameSync(part, file);
      else rmSync(part);
    }
    if (verdict !== "limit") rmSync(file, { force: true });
    if (verdict !== "limit") return null;
    if (this.writeError !== null) return `The checkpoint could not be written: ${this.writeError}`;
    if (!this.isUsed && target === -1) return `The search had only begun: ${file} was not written.`;
    const isTimeUp = stoppedBy === "seconds" || stoppedBy === "interrupted";
    const how = isTimeUp ? "run the same command again" : "run this command with a higher limit";
    return `To resume from the checkpoint ${file}, ${how}.`;
  }
}
