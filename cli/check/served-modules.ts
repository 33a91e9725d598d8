/** Serves a module of the user's, with all that it imports, to a page on this machine. */
import { basename, resolve } from "node:path";
import { build, type Plugin } from "esbuild";
import { UsageError } from "../common/exit-codes.ts";

/** The rest of the model checker needs Node. */
const forBrowsers: Plugin = {
  name: "protocols of quorate",
  setup(bundler) {
    bundler.onResolve({ filter: /model-checker/ }, async ({ path, pluginData, ...from }) => {
      if (pluginData === forBrowsers) return undefined;
      const { importer, kind, resolveDir } = from;
      const found = await bundler.resolve(path, {
        importer,
        kind,
        resolveDir,
        pluginData: forBrowsers,
      });
      const narrow = found.path.replace(
        /(?<=[\\/]model-checker[\\/])index(?=\.\w+$)/,
        "for-browsers",
      );
      return narrow === found.path ? undefined : { path: resolve(narrow) };
    });
  },
};

/** `file` as one module, and nothing else of this machine. It is read as `user-modules.ts` does. */
export class ServedModules {
  /** Where the page finds the file. */
  readonly url: string;
  private readonly file: string;

  private constructor(file: string) {
    this.file = resolve(file);
    this.url = `/modules/${encodeURIComponent(basename(file))}`;
  }

  /** @throws UsageError if a browser cannot run the file. */
  static async of(file: string): Promise<ServedModules> {
    const modules = new ServedModules(file);
    await modules.textAt(modules.url);
    return modules;
  }

  /** The module at `path` of an address, as the files are now; null for any other path. */
  async textAt(path: string): Promise<string | null> {
    if (path !== this.url) return null;
    const { outputFiles } = await build({
      entryPoints: [this.file],
      bundle: true,
      format: "esm",
      write: false,
      plugins: [forBrowsers],
      logLevel: "silent",
    }).catch((error: Error) => {
      throw new UsageError(`a browser cannot load ${this.file}: ${error.message}`);
    });
    return outputFiles.map(({ text }) => text).join("");
  }
}
