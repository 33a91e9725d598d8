/**
 * The modules of TLA+, and the joints between them and the link. The link may assume only what the
 * modules' proofs show, and take only steps that `HostNext` allows.
 */
import { createHash } from "node:crypto";
import { basename, join } from "node:path";
import { type ModuleProof, provedBy, readProof } from "../../tla-checker/proof/module-proof.ts";
import type { Definition, Scope } from "../../tla-checker/scopes/scope.ts";
import { type Expression, TlaError } from "../../tla-checker/syntax/tree.ts";
import type { Line } from "../argument/argument.ts";
import { type Ground, type Name, proved } from "../argument/grounds.ts";
import { PINNED_DEFINITIONS, type PinnedDefinitions } from "./pinned.ts";
import { namesOf } from "./tla-reader.ts";

/** Each assumes what is proved of the one before. */
export const MODULES = [
  { name: "RaftCore", init: "Init", next: "Next" },
  { name: "RaftHosts", init: "HostInit", next: "HostNext" },
  { name: "RaftReads", init: "LeaseInit", next: "ReadNext" },
] as const;

/** The goal of `constants.ts` on which the proofs of the modules rest. */
export const ASSUMES = "the ASSUMEs of the modules";

export type ModuleName = (typeof MODULES)[number]["name"];

/** The actions that the link takes. It reads their text, so other digests have only their names. */
const ACTIONS = "Step Elect Submit Change Commit Crash EndWrite".split(" ");

export async function readModule(folder: string, name: ModuleName): Promise<ModuleProof> {
  const read = name === "RaftReads" ? readWithoutLeases : readProof;
  const proof = await read(join(folder, `${name}.tla`));
  const { statement, modules } = proof;
  const position = MODULES.findIndex((it) => it.name === name);
  const { init, next } = MODULES[position] as (typeof MODULES)[number];
  const assumed = MODULES[position - 1]?.name;
  if (statement.init !== init || statement.next !== next || statement.assumed?.module !== assumed) {
    const about = `${init} and ${next}, assuming ${assumed ?? "nothing"}`;
    throw new TlaError(
      `the proof of ${name} must be about ${about}`,
      modules.modules[0]?.at ?? null,
    );
  }
  return proof;
}

/** What `RaftReads.tla` proves of all behaviours of `RaftHosts.tla`, which know no leases. */
async function readWithoutLeases(path: string): Promise<ModuleProof> {
  const proof = await readProof(path, {
    next: "ReadNext",
    invariants: ["ReadInv", "LeaseTypeOK"],
    lemmas: "ReadLemmas",
  });
  // The hints are stored under the names that the same steps have with leases.
  const names: Readonly<Record<string, string>> = {
    Follows: "Step",
    Succeeds: "Elect",
    Recovers: "Crash",
    LeaseLemmas: "ReadLemmas",
  };
  const hints = Object.entries(proof.hints).map(([key, it]) => [
    key.replace(/^\w+/, (name) => names[name] ?? name),
    it,
  ]);
  return { ...proof, hints: Object.fromEntries(hints) };
}

/** `x \in S, ... : A(x, ...)` as text. */
function signatureOf(
  bounds: readonly (readonly [string, Expression])[],
  action: Expression,
): string {
  return JSON.stringify([bounds, action], (key, value) => (key === "at" ? undefined : value));
}

const namesProvedBy = (proof: ModuleProof): readonly string[] =>
  Object.values(provedBy(proof)).flat();

export class Modules {
  readonly scope: Scope;
  /** The `ASSUME`s that have a name. The others give the types of constants, and are pinned. */
  readonly assumptions: readonly (readonly [name: string, body: Expression])[];
  readonly #proofs: readonly ModuleProof[];
  readonly #proved: ReadonlySet<string>;

  static async read(folder: string, pins = PINNED_DEFINITIONS): Promise<Modules> {
    const proofs: ModuleProof[] = [];
    for (const { name } of MODULES) proofs.push(await readModule(folder, name));
    return new Modules(proofs, pins);
  }

  /** @throws TlaError for a joint that does not hold. */
  private constructor(proofs: readonly ModuleProof[], pins: PinnedDefinitions) {
    const { linked, modules } = proofs.at(-1) as ModuleProof;
    this.scope = linked.scope;
    // Without these a name means the same in every module.
    for (const unit of modules.modules.flatMap(({ units }) => units)) {
      const isPlain = unit.kind !== "instance" && !("local" in unit && unit.local);
      if (!isPlain) throw new TlaError("these modules must have no LOCAL and no INSTANCE", unit.at);
    }
    this.#proofs = proofs;
    this.#proved = new Set(proofs.flatMap(namesProvedBy));
    this.assumptions = linked.linker.assumptions.flatMap(({ name, body }) =>
      name === null ? [] : [[name, body] as const],
    );
    const assumptions = linked.linker.assumptions.map(({ body }) => body);
    for (const [name, [digest, says]] of Object.entries(pins)) {
      const texts = name === "ASSUME" ? assumptions : [this.definitionOf(name).body];
      const parameters = name === "ASSUME" ? [] : this.definitionOf(name).parameters;
      const found = this.#digestOf([...parameters, ...texts]);
      if (found === digest) continue;
      const advice = `if it still holds that ${says}, pin ${found} in prover/cluster/pinned.ts`;
      throw new TlaError(`${name} has changed: ${advice}`, texts[0]?.at ?? null);
    }
  }

  definitionOf(name: string): Definition {
    const meaning = this.scope.lookup(name);
    if (meaning?.kind === "definition") return meaning.definition;
    throw new TlaError(`the modules do not define ${name}`, null);
  }

  nameOf(name: string): Name {
    return { file: `tla/${basename(this.definitionOf(name).at.file)}`, name };
  }

  /** What the proof of a module takes and shows. `tla prove` does the induction itself. */
  linesOf(module: ModuleName): readonly Line[] {
    const position = MODULES.findIndex(({ name }) => name === module);
    const before = new Set(this.#proofs.slice(0, position).flatMap(namesProvedBy));
    const own = namesProvedBy(this.#proofs[position] as ModuleProof).filter(
      (it) => !before.has(it),
    );
    const line = (name: Name, ...grounds: Ground[]): Line => {
      return { ...name, grounds, args: [], clauses: [], where: [], baseOf: null };
    };
    return [
      line({ file: null, name: ASSUMES }, proved()),
      ...[...before].map((it) => line(this.nameOf(it), proved())),
      ...own.map((it) => line(this.nameOf(it))),
    ];
  }

  /** The text of a definition without parameters. */
  bodyOf(name: string): Expression {
    const { parameters, body, at } = this.definitionOf(name);
    if (parameters.length === 0) return body;
    throw new TlaError(`${name} must have no parameters`, at);
  }

  /** The same, for an invariant, a lemma or a property of steps. */
  provedBodyOf(name: string): Expression {
    const body = this.bodyOf(name);
    if (this.#proved.has(name)) return body;
    throw new TlaError(`the link uses ${name}, which no proof of the modules shows`, body.at);
  }

  /** @throws TlaError unless `name` is proved of all states, steps or reads of `RaftHosts`. */
  assertHoldsOfHosts(name: string, of: "states" | "steps" | "reads"): void {
    const [core, hosts, reads] = this.#proofs.map(provedBy);
    const lists = {
      states: [core?.invariants, core?.lemmas, hosts?.invariants, hosts?.lemmas],
      steps: [hosts?.stepProperties],
      reads: [reads?.lemmas],
    }[of];
    if (lists.some((it) => it?.includes(name))) return;
    throw new TlaError(`no proof shows ${name} of the ${of} of RaftHosts`, this.bodyOf(name).at);
  }

  /** @throws TlaError unless `action` is a step of `HostNext` for all values of `bounds`. */
  assertIsStep(bounds: readonly (readonly [string, Expression])[], action: Expression): void {
    const next = this.bodyOf("HostNext");
    const allowed = (next.kind === "or" ? next.operands : [next]).flatMap((it) =>
      it.kind === "exists" ? signatureOf(namesOf(it.bounds), it.body) : [],
    );
    const isAllowed = (it: Expression): boolean => allowed.includes(signatureOf(bounds, it));
    const isPinned = action.kind === "apply" && ACTIONS.includes(action.name);
    if (isPinned && (isAllowed(action) || this.#alternativesOf(action)?.every(isAllowed))) return;
    throw new TlaError("HostNext does not have this action, for these parameters", action.at);
  }

  /** Of `A(x)`, where `A(x) == B(x) \/ C(x)`. */
  #alternativesOf(action: Expression): readonly Expression[] | undefined {
    const meaning = action.kind === "apply" ? this.scope.lookup(action.name) : undefined;
    if (action.kind !== "apply" || meaning?.kind !== "definition") return undefined;
    const { parameters, body } = meaning.definition;
    const isOwnName = (it: Expression, at: number): boolean =>
      it.kind === "apply" && it.name === parameters[at]?.name;
    return action.arguments.every(isOwnName) && body.kind === "or" ? body.operands : undefined;
  }

  #digestOf(texts: readonly object[]): string {
    const opened = (key: string, value: Expression): unknown => {
      const isName = value?.kind === "apply" && ![...ACTIONS, "HostNext"].includes(value.name);
      const meaning = isName ? this.scope.lookup(value.name) : undefined;
      if (meaning?.kind !== "definition") return key === "at" ? undefined : value;
      const { parameters, body } = meaning.definition;
      return { ...value, parameters, body };
    };
    return createHash("sha256").update(JSON.stringify(texts, opened)).digest("hex").slice(0, 16);
  }
}
