/** Serves a module of the user's, with all that it imports, to a page on this machine. */
import { realpathSync } from "node:fs";
import { SourceMap, type SourceMapping } from "node:module";
import { basename, dirname, resolve } from "node:path";
import { build, type Plugin } from "esbuild";
import { PLACES, type Places } from "../../explorer/protocols/own.ts";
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

/** A browser applies no source map to the stack of an error, so the page needs this table. */
function linesOf(source: string, code: string, map: SourceMap): Places["lines"] {
  const lines = code.split("\n").map((text, line) => {
    const places = [...text.matchAll(/\w+/g)].flatMap(({ index }) => {
      const { originalSource = "", originalLine } = map.findEntry(line, index) as SourceMapping;
      const isOfSource = [source, encodeURI(source)].includes(originalSource);
      return isOfSource ? [[index + 1, originalLine + 1] as const] : [];
    });
    return [line + 1, places.filter(([, it], i) => it !== places[i - 1]?.[1])] as const;
  });
  return Object.fromEntries(lines.filter(([, places]) => places.length > 0));
}

/** `file` as one module, and nothing else of this machine. It is read as `user-modules.ts` does. */
export class ServedModules {
  /** Where the page finds the file. */
  readonly url: string;
  private readonly file: string;

  private constructor(file: string) {
    this.file = file;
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
    const source = realpathSync(this.file);
    const { outputFiles } = await build({
      entryPoints: [source],
      outfile: resolve(dirname(source), "quorate-served-module.js"),
      sourcemap: "external",
      sourcesContent: false,
      bundle: true,
      format: "esm",
      write: false,
      plugins: [forBrowsers],
      logLevel: "silent",
    }).catch((error: Error) => {
      throw new UsageError(`a browser cannot load ${this.file}: ${error.message}`);
    });
    const textOf = (end: string): string =>
      outputFiles.find((output) => output.path.endsWith(end))?.text ?? "";
    const [code, map] = [textOf(".js"), new SourceMap(JSON.parse(textOf(".js.map")))];
    const places: Places = { file: this.file, lines: linesOf(basename(source), code, map) };
    return `${code}${PLACES}${JSON.stringify(places)}\n`;
  }
}
