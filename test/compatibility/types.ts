/** The declarations of every package entry, read by the TypeScript compiler. */
import { join } from "node:path";
import {
  API,
  type Checker,
  ModifierFlags,
  SignatureKind,
  SymbolFlags,
  type Symbol as TsSymbol,
  type Type,
} from "typescript/sync";
import { type Checkout, entriesOf } from "./checkout.ts";

/** Exported types; members, union variants and argument counts of exported types and values. */
export function typeFacts(checkout: Checkout): string[] {
  const api = new API({ cwd: checkout.root });
  try {
    const config = join(checkout.root, "tsconfig.build.json");
    const { program, checker } = api
      .createSnapshot({ openProjects: [config] })
      .getConfiguredProject(config)!;
    return [...entriesOf(checkout)].flatMap(([entry, file]) => {
      const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
      return checker.getExportsOfModule(module).flatMap((it) => [...exported(checker, entry, it)]);
    });
  } finally {
    api.close();
  }
}

function* exported(checker: Checker, entry: string, name: TsSymbol): Generator<string> {
  const symbol = name.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(name) : name;
  if (symbol.flags & SymbolFlags.Type) {
    yield* shape(checker, `${entry} ${name.name}`, checker.getDeclaredTypeOfSymbol(symbol));
  }
  if (symbol.flags & SymbolFlags.Value) {
    const [path, type] = [`${entry} typeof ${name.name}`, checker.getTypeOfSymbol(symbol)!];
    // A value has only one variant of its union, so a narrower type is no break.
    yield* type.isUnionType() ? [path] : shape(checker, path, type);
    // The key of an Effect service carries the interface that users implement.
    const service = checker.getPropertyOfType(type, "Service");
    if (service) yield* shape(checker, `${path}.Service`, checker.getTypeOfSymbol(service)!);
  }
}

function* shape(checker: Checker, path: string, type: Type): Generator<string> {
  yield path;
  for (const variant of variantsOf(type)) {
    if (variant.isStringLiteralType()) yield `${path}<${variant.value}>`;
    if (!variant.isObjectType() && !variant.isIntersectionType()) continue;
    const members = checker.getPropertiesOfType(variant).filter(isPublic);
    const kind = members.find(({ name }) => name === "kind");
    const kinds = kind ? variantsOf(checker.getTypeOfSymbol(kind)!) : [];
    const tags = kinds.flatMap((it) => (it.isStringLiteralType() ? [`<${it.value}>`] : []));
    for (const tag of tags.length > 0 ? tags : [""]) {
      yield path + tag;
      yield* calls(checker, path + tag, variant);
      for (const member of members) {
        const at = `${path}${tag}.${member.name}`;
        yield member.flags & SymbolFlags.Optional ? `${at}: optional` : at;
        yield* calls(checker, at, checker.getTypeOfSymbol(member)!);
      }
    }
  }
}

function variantsOf(type: Type): readonly Type[] {
  return type.isUnionType() ? type.getTypes() : [type];
}

/** Leaves out private members, and those inherited from a library, such as `Array.map`. */
function isPublic({ name, declarations: [declaration] }: TsSymbol): boolean {
  if (/^(?:__|#|prototype$|\d+$|length$)/.test(name) && declaration === undefined) return false;
  if (/^(?:__|#)/.test(name)) return false;
  if (declaration === undefined) return true;
  if (/node_modules|^bundled:/.test(declaration.path)) return false;
  const { modifierFlags = 0 } = declaration.resolve() as { modifierFlags?: number };
  return (modifierFlags & ModifierFlags.Private) === 0;
}

/** `f(2)` says that `f` accepts two arguments. */
function* calls(checker: Checker, path: string, type: Type): Generator<string> {
  if (!type.isObjectType()) return;
  for (const kind of [SignatureKind.Call, SignatureKind.Construct]) {
    for (const signature of checker.getSignaturesOfType(type, kind)) {
      const parameters = signature.getParameters();
      const rest = signature.hasRestParameter ? checker.getTypeOfSymbol(parameters.at(-1)!) : null;
      if (rest?.isTypeReference() && checker.isTupleType(rest)) {
        yield `${path}(${parameters.length - 1 + checker.getTypeArguments(rest).length})`;
        continue;
      }
      const least = parameters.findLastIndex(isRequired) + 1;
      for (let count = least; count <= parameters.length; count++) yield `${path}(${count})`;
    }
  }
}

function isRequired({ valueDeclaration }: TsSymbol): boolean {
  const node = valueDeclaration?.resolve() ?? {};
  return !["questionToken", "initializer", "dotDotDotToken"].some((it) => Reflect.get(node, it));
}
