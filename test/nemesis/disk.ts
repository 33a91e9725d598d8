/**
 * A disk of its own for each server: ext4 on a loop device. It can be full, hang, fail, and lose its
 * power: then what was not synced is gone, as after a real power cut. Needs root, and a mount
 * namespace that goes with the process.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, statfsSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const BYTES = 256 * 1024 * 1024;
/** `EXT4_IOC_SHUTDOWN` with `NOLOGFLUSH`: from now on all fails, and nothing more is written. */
const CUT = `open(my $f, "<", $ARGV[0]) or die $!; my $how = pack("L", 2);
  ioctl($f, 0x8004587d, $how) or die $!`;

function run(program: string, ...words: readonly string[]): void {
  execFileSync(program, words, { stdio: ["ignore", "ignore", "pipe"] });
}

/** The disk of one server, mounted at `directory`. */
export class Disk {
  readonly directory: string;
  readonly #image: string;
  /** It takes writes. */
  isSound = true;

  /** Makes a new disk. @throws Error where this machine does not allow it. */
  constructor(folder: string, name: string) {
    this.directory = join(folder, "disks", name);
    this.#image = `${this.directory}.img`;
    mkdirSync(this.directory, { recursive: true });
    this.format();
  }

  /** The data directory of a server. */
  get data(): string {
    return join(this.directory, "data");
  }

  /** Deletes everything. The disk must not be mounted. */
  format(): void {
    rmSync(this.#image, { force: true });
    writeFileSync(this.#image, "");
    truncateSync(this.#image, BYTES);
    run("mkfs.ext4", "-q", this.#image);
    this.mount();
  }

  mount(): void {
    run("mount", "-o", "loop", this.#image, this.directory);
  }

  unmount(): void {
    run("umount", this.directory);
  }

  /** Leaves no room. */
  fill(): void {
    this.isSound = false;
    const { bavail, bsize } = statfsSync(this.directory);
    run("fallocate", "-l", String(bavail * bsize - 65_536), join(this.directory, "ballast"));
    // What is left, to the last block.
    try {
      run("dd", "if=/dev/zero", `of=${join(this.directory, "rest")}`, "bs=1024", "count=1024");
    } catch {}
  }

  drain(): void {
    this.isSound = true;
    for (const name of ["ballast", "rest"]) rmSync(join(this.directory, name), { force: true });
  }

  /** Writes wait until `thaw`. */
  freeze(): void {
    this.isSound = false;
    run("fsfreeze", "--freeze", this.directory);
  }

  thaw(): void {
    this.isSound = true;
    run("fsfreeze", "--unfreeze", this.directory);
  }

  /** The power goes: everything fails from now on, and what was not synced is lost. */
  cutPower(): void {
    this.isSound = false;
    run("perl", "-e", CUT, this.directory);
  }

  /** Comes back with what it had stored. Nobody must use it. */
  repair(): void {
    this.isSound = true;
    this.unmount();
    this.mount();
  }

  /** Frees the place. */
  discard(): void {
    if (!existsSync(this.#image)) return;
    this.unmount();
    rmSync(this.#image);
  }
}
