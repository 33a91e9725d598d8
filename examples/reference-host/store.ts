/** A store in one file. Each write is one line, with tabs between its texts, which contain none. */
import fs from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Store } from "quorate-kernel/portable";

export function storeIn(directory: string): Store {
  const path = join(directory, "log");
  return {
    async load() {
      const contents = await fs.readFile(path, "utf8").catch(ignore("ENOENT"));
      if (contents === undefined) return [];
      // A last line without its end is a torn write, on which nothing has depended.
      const whole = contents.slice(0, contents.lastIndexOf("\n"));
      return whole.split(/[\t\n]/);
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
    if (texts) await file.writeFile(`${texts.join("\t")}\n`);
    await file.sync();
  } finally {
    await file.close();
  }
}

function ignore(code: string): (error: NodeJS.ErrnoException) => undefined {
  return (error) => {
    if (error.code !== code) throw error;
  };
}
