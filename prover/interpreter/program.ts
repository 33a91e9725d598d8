/** A program: modules that import each other, run on symbolic values. */
import { posix } from "node:path";
import type { AnyNode, ClassDeclaration, Identifier, Literal } from "acorn";
import { TRUE } from "../smt/terms.ts";
import type { Cell, Execution } from "../symbolic/execution.ts";
import { ERROR_CLASS, globalsOf } from "../symbolic/globals.ts";
import { type Callable, refuse, type Value } from "../symbolic/values.ts";
import { evaluate } from "./expressions.ts";
import { closureOf } from "./functions.ts";
import { type Hooks, type Interpreter, Lazy, Scope } from "./scope.ts";
import { execute } from "./statements.ts";
import { firstVar, inWords, nodesOf, parseModule, type Sources } from "./syntax.ts";

/** An assertion that fails is reported where it was called. */
const ASSERTIONS = /(^|\/)assert\.ts$/;

/** An import specifier that means the same as a file path and as a URL. Node reads it as a URL. */
const PLAIN_PATH = /^(\.|\.\.(\/\.\.)*)(\/\w[\w.-]*)+$/;

/** The named exports of a module, and the modules that it re-exports by `export *`. */
interface Exports {
  readonly named: Map<string, () => Value | Cell>;
  readonly allOf: string[];
}

const isStatement = ({ type }: AnyNode): boolean =>
  type.endsWith("Statement") && type !== "BlockStatement" && type !== "EmptyStatement";

/** Goals are named after exports, so a quoted name could pass for the words of another goal. */
const nameOf = (node: Identifier | Literal): string =>
  "name" in node ? node.name : refuse("a quoted name in an import or export");

export class Program implements Interpreter {
  readonly run: Execution;
  readonly hooks: Hooks;
  readonly globals: ReadonlyMap<string, Value>;
  running = "";
  /** The statements that ran on some path that was not seen to be impossible. */
  readonly #executed = new Set<AnyNode>();
  readonly evaluate = evaluate;
  readonly execute = execute;
  readonly #sources: Sources;
  readonly #modules = new Map<string, Exports>();
  /** The constants that have not been computed yet. */
  readonly #pending: (() => unknown)[] = [];

  constructor(run: Execution, sources: Sources, hooks: Hooks = {}) {
    this.run = run;
    this.hooks = hooks;
    this.globals = globalsOf(run);
    this.#sources = sources;
  }

  visit(node: AnyNode, { file }: Scope): void {
    if (!ASSERTIONS.test(file)) this.run.place = `${file}:${node.loc?.start.line}`;
    if (isStatement(node) && !this.run.isInTrial) this.#executed.add(node);
  }

  /** The places of the statements that did not run, in the loaded modules under `folder`. */
  unexecuted(folder: string): readonly string[] {
    const files = [...this.#modules.keys()].filter(
      (it) => it.startsWith(folder) && !this.hooks.models?.[it],
    );
    return files.flatMap((file) =>
      nodesOf(parseModule(file, this.#sources.get(file) as string))
        .filter((it) => isStatement(it) && !this.#executed.has(it))
        .map(({ loc }) => `${file}:${loc?.start.line}:${(loc?.start.column ?? 0) + 1}`),
    );
  }

  /**
   * Loads a module and all that it imports. Every constant is computed now, so that one with a
   * side effect is refused even if nothing reads it.
   */
  load(file: string): void {
    this.#exportsOf(file);
    for (const compute of this.#pending.splice(0))
      if (this.run.attempt(() => void compute()) === null) refuse("a constant that has no value");
  }

  /** What a loaded module exports under `name`. */
  exported(file: string, name: string): Value {
    // The module's constants would run as code in the middle of a case. Where that case allows an
    // exception, a constant that throws would make all later goals vacuous.
    if (!this.#modules.has(file)) refuse(`a use of ${file}, which no loaded module imports,`);
    return (this.#find(file, name) ?? refuse(`${file} without the export ${name}`))() as Value;
  }

  /** The names that a loaded module exports. */
  exportedNames(file: string): readonly string[] {
    const files = new Set([file]);
    for (const it of files) for (const other of this.#exportsOf(it).allOf) files.add(other);
    return [...files].flatMap((it) => [...this.#exportsOf(it).named.keys()]);
  }

  function(file: string, name: string): Callable {
    const value = this.exported(file, name);
    return typeof value === "function" ? value : refuse(`an export ${name} that is no function`);
  }

  #find(file: string, name: string): (() => Value | Cell) | undefined {
    const { named, allOf } = this.#exportsOf(file);
    if (named.has(name)) return named.get(name);
    const [found, ...more] = allOf.flatMap((it) => this.#find(it, name) ?? []);
    return more.length === 0 ? found : refuse(`two exports named ${name}`);
  }

  #exportsOf(file: string): Exports {
    const known = this.#modules.get(file);
    if (known !== undefined) return known;
    const exports: Exports = { named: new Map(), allOf: [] };
    this.#modules.set(file, exports);
    const model = this.hooks.models?.[file];
    for (const [name, value] of Object.entries(model ?? {})) exports.named.set(name, () => value);
    if (model !== undefined) return exports;
    const text = this.#sources.get(file) ?? refuse(`an import of ${file}, which is not there`);
    const scope = new Scope(this, file);
    this.run.place = file;
    const module = parseModule(file, text);
    // A `var` shadows outer names in its whole function even if it never runs, so refuse it now.
    const hoisted = firstVar(module);
    if (hoisted !== undefined) {
      this.visit(hoisted, scope);
      refuse("a declaration with var");
    }
    for (const node of module.body) {
      this.visit(node, scope);
      this.#read(node, scope, exports);
    }
    return exports;
  }

  #imported({ value }: Literal, scope: Scope): string {
    const specifier = `${value}`;
    if (!PLAIN_PATH.test(specifier)) refuse(`an import of ${specifier}`);
    const file = posix.join(scope.file, "..", specifier);
    this.#exportsOf(file);
    return file;
  }

  #read(node: AnyNode, scope: Scope, { named, allOf }: Exports): void {
    if (node.type === "ImportDeclaration") {
      const file = this.#imported(node.source, scope);
      for (const it of node.specifiers) {
        if (it.type !== "ImportSpecifier") refuse("an import that is not by name");
        scope.bind(it.local.name, new Lazy(() => this.exported(file, nameOf(it.imported))));
      }
    } else if (node.type === "ExportAllDeclaration" && !node.exported) {
      allOf.push(this.#imported(node.source, scope));
    } else if (node.type === "ExportNamedDeclaration") {
      const file = node.source && this.#imported(node.source, scope);
      for (const { local, exported } of node.specifiers) {
        const name = nameOf(local);
        named.set(nameOf(exported), () => (file ? this.exported(file, name) : scope.find(name)));
      }
      const declared = node.declaration ? this.#declare(node.declaration, scope) : [];
      for (const name of declared) named.set(name, () => scope.find(name));
    } else this.#declare(node, scope);
  }

  /** Binds the names that a top-level declaration introduces, and returns them. */
  #declare(node: AnyNode, scope: Scope): readonly string[] {
    if (node.type === "EmptyStatement") return [];
    if (node.type === "FunctionDeclaration" && node.id) {
      const { name } = node.id;
      const declared = closureOf(node, scope);
      const replaced = this.hooks.replace?.(name, declared, node, scope.file) ?? declared;
      scope.bind(name, Object.defineProperty(replaced, "length", { value: declared.length }));
      return [name];
    }
    if (node.type === "ClassDeclaration" && node.id && isErrorClass(node as ClassDeclaration)) {
      const isPlain = (): boolean =>
        node.body.body.every(isLiteralField) &&
        scope.evaluate(node.superClass as AnyNode) === ERROR_CLASS;
      scope.bind(
        node.id.name,
        new Lazy(() => (isPlain() ? ERROR_CLASS : refuse("a class that is no plain error"))),
      );
      return [node.id.name];
    }
    if (node.type !== "VariableDeclaration" || node.kind !== "const") {
      const what = node.type === "VariableDeclaration" ? "a variable" : inWords(node);
      return refuse(`${what} at the top of a module`);
    }
    return node.declarations.map(({ id, init }) => {
      if (id.type !== "Identifier") return refuse("a pattern at the top of a module");
      const compute = (): Value => {
        // The value is kept for all paths, so it must not rest on what its first reader knows.
        if (!this.run.isInPlainCode || this.run.path !== TRUE)
          refuse(`${id.name} before its declaration`);
        scope.reserve([id.name]);
        const { point } = this.run;
        const { running } = this;
        this.running = scope.file;
        const value = scope.evaluate(init as AnyNode);
        this.running = running;
        // Drop the variables that the initializer made, so the order of constants cannot matter.
        this.run.point = point;
        return value;
      };
      scope.bind(id.name, new Lazy(compute));
      this.#pending.push(() => scope.find(id.name));
      return id.name;
    });
  }
}

/** Whether the class extends a named class, as errors do, and declaring it runs no code. */
function isErrorClass({ superClass, body }: ClassDeclaration): boolean {
  const isInert = body.body.every((it) => it.type !== "StaticBlock" && !it.static && !it.computed);
  return superClass?.type === "Identifier" && isInert;
}

function isLiteralField(member: AnyNode): boolean {
  return member.type === "PropertyDefinition" && member.value?.type === "Literal";
}
