/** A store in one file. Each write is one line, with tabs between its texts, which contain none. */
import fs from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Store } from "quorate-kernel/portable";

const TAB = 9;
const LINE_FEED = 10;

export function storeIn(directory: string): Store {
  const path = join(directory, "log");
  return {
    async load() {
      const contents = await fs.readFile(path).catch(ignore("ENOENT"));
      if (contents === undefined) return [];
      // A last line without its end is a torn write, on which nothing has depended.
      const end = contents.lastIndexOf("\n");
      // A file without a whole line is no empty store. The server refuses this text as damaged.
      if (end < 0) return [""];
      // The whole file may be longer than a string can be.
      const texts: string[] = [];
      for (let start = 0, at = 0; at <= end; at++) {
        if (contents[at] !== TAB && contents[at] !== LINE_FEED) continue;
        texts.push(contents.toString("utf8", start, at));
        start = at + 1;
      }
      return texts;
    },
    append: (texts) => write(path, APPEND, texts),
    async replace(texts) {
      await fs.mkdir(directory).catch(ignore("EEXIST"));
      await write(`${path}.new`, "w", texts);
      await fs.rename(`${path}.new`, path);
      // The names of the file and of its directory must be durable too.
      await write(directory, "r");
      await write(dirname(directory), "r");
    },
  };
}

/** Unlike "a", this fails if somebody has deleted the file. */
const APPEND = fs.constants.O_WRONLY | fs.constants.O_APPEND;

/** Ends when `path` is durable. */
async function write(
  path: string,
  flags: string | number,
  texts?: readonly string[],
): Promise<void> {
  const file = await fs.open(path, flags);
  try {
    if (texts) await file.writeFile(lineOf(texts));
    await file.sync();
  } finally {
    await file.close();
  }
}

function lineOf(texts: readonly string[]): Buffer {
  const ended = (text: string, at: number): string => text + (at + 1 < texts.length ? "\t" : "\n");
  return Buffer.concat(texts.map((text, at) => Buffer.from(ended(text, at))));
}

function ignore(code: string): (error: NodeJS.ErrnoException) => undefined {
  return (error) => {
    if (error.code !== code) throw error;
  };
}
