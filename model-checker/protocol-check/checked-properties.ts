/** The properties of a protocol, and what they see of it, watched while they are asked. */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { deepFreeze } from "../protocol/plain-data.ts";
import type { Property, TakenStep } from "../protocol/protocol.ts";
import { encode } from "../search/canonical.ts";
import type { Asked, ContractChecks } from "./contract-checks.ts";

type Rule = Property<unknown, unknown, unknown, unknown, unknown, unknown>;
type Holds = (...values: readonly unknown[]) => boolean;
type Values = Readonly<Record<string, unknown>>;

/** What `holds` is asked with. */
const PARTS: Readonly<Record<Rule["over"], readonly string[]>> = {
  step: ["step"],
  process: ["process", "name"],
  pair: ["one", "other"],
  history: ["history"],
  "process-history": ["process", "history"],
  quorum: ["process", "history"],
  processes: ["processes"],
  all: ["processes", "history"],
};

/** Wraps them, and notes which were asked. */
export class CheckedProperties {
  /** The names of those in `always` that were asked of something. */
  readonly asked = new Set<string>();
  private readonly given: AnyProtocol;
  private readonly watch: ContractChecks;
  private readonly names: readonly string[];

  constructor(given: AnyProtocol, watch: ContractChecks) {
    this.given = given;
    this.watch = watch;
    this.names = Object.keys(given.processes);
  }

  /** What replaces those of the protocol. */
  properties(): Pick<AnyProtocol, "always" | "sometimes" | "eventually" | "view"> {
    const { always, sometimes = {}, eventually = {}, view } = this.given;
    const watched = (part: string, rules: AnyProtocol["always"]): AnyProtocol["always"] =>
      Object.fromEntries(
        Object.entries(rules).map(([name, rule]) => [name, this.rule(part, name, rule)]),
      );
    return {
      always: watched("always", always),
      sometimes: watched("sometimes", sometimes),
      eventually: watched("eventually", eventually),
      ...(view && { view: this.view() }),
    };
  }

  private rule(part: string, name: string, rule: Rule): Rule {
    const title = `${part} ${JSON.stringify(name)}`;
    const holds = this.watched(title, PARTS[rule.over], rule.holds as Holds);
    const watched = {
      ...rule,
      holds: (...values: readonly unknown[]) => {
        if (part === "always") this.asked.add(name);
        return holds(...values);
      },
    };
    if (rule.over !== "quorum") return watched as Rule;
    const enough = this.watched(`${title}, enough`, ["names", "history"], rule.enough as Holds);
    return { ...watched, enough } as Rule;
  }

  private watched(title: string, parts: readonly string[], holds: Holds): Holds {
    const asked: Asked<Values, boolean> = {
      title,
      call: (question) => holds(...parts.map((part) => this.part(part, question[part]))),
      demand(answer) {
        if (typeof answer === "boolean") return;
        throw new TypeError(`expected true or false, and it answers ${answer}`);
      },
      textOf: String,
    };
    return (...values) => {
      const question = Object.fromEntries(parts.map((part, i) => [part, values[i]]));
      if (!("step" in question)) return this.watch.ask(asked, question);
      // What is no plain data cannot be copied: it is made anew.
      const { detail, ...step } = question["step"] as TakenStep<unknown, unknown>;
      this.hasDetail ||= detail !== undefined;
      return this.watch.ask(asked, { step });
    };
  }

  private hasDetail = false;

  /** A value as a rule gets it: names are in the order of the processes. */
  private part(part: string, value: unknown): unknown {
    if (part === "names") return this.names.filter((name) => (value as string[]).includes(name));
    if (part === "processes") {
      const names = this.names.filter((name) => Object.hasOwn(value as object, name));
      return Object.fromEntries(names.map((name) => [name, (value as Values)[name]]));
    }
    if (part !== "step" || !this.hasDetail) return value;
    const step = value as TakenStep<unknown, unknown, unknown, unknown>;
    if (step.isCrash) return step;
    return { ...step, detail: this.given.step(step.name, step.before, step.event)?.detail };
  }

  private view(): NonNullable<AnyProtocol["view"]> {
    const { given, watch } = this;
    const asked: Asked<{ readonly name: string; readonly process: unknown }, unknown> = {
      title: "view",
      call: ({ name, process }) => given.view?.(name, process),
      demand(answer) {
        deepFreeze(answer, "its answer");
        watch.keyOrders.note(answer);
      },
      textOf: (answer, rename) => encode(rename(answer)),
    };
    return (name, process) => watch.ask(asked, { name, process });
  }
}
