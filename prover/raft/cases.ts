/**
 * The cases of the proof. Each runs one function of the kernel on all inputs of some kind, and
 * states what the contract demands of the result. Together they cover every input.
 */
import type { Event, Message, Role } from "../../kernel/index.ts";
import type { ContractCall } from "../../spec/contract/calls.ts";
import {
  add,
  and,
  eq,
  implies,
  lt,
  not,
  ONE,
  or,
  str,
  sub,
  type Term,
  within,
  ZERO,
} from "../smt/terms.ts";
import { stateFilterIsSlice } from "../symbolic/arrays.ts";
import { field } from "../symbolic/operators.ts";
import { literal, open, record, type Shape, text } from "../symbolic/shapes.ts";
import {
  type Arr,
  Builtin,
  casesOf,
  isType,
  merge,
  type Rec,
  rec,
  refuse,
  typeOf,
  type Value,
} from "../symbolic/values.ts";
import * as shapes from "./shapes.ts";
import { KERNEL, type Subject, type Told } from "./subject.ts";
import { emitted } from "./transition.ts";

export interface Case {
  readonly title: string;
  /** Gives `begin` the fields of a `ContractCall`, after all assumptions. Returns the result. */
  readonly explore: (subject: Subject, begin: (call: Record<string, Value>) => void) => Value;
}

/** Cuts a case in two, by a condition on its inputs. */
interface Cut {
  /** For the titles of the half in which the condition holds. */
  readonly words: string;
  readonly holds: (subject: Subject, s: Value, event: Value) => Term;
}

const int = ({ run }: Subject, object: Value, ...path: readonly string[]): Term =>
  run.expect(
    path.reduce((it, key) => field(run, it, key), object),
    "Int",
  );

const NEWER: Cut = {
  words: "newer term",
  holds: (it, s, event) => lt(int(it, s, "currentTerm"), int(it, event, "message", "term")),
};
const JOINT: Cut = {
  words: "joint",
  holds(it, s) {
    const { value } = it.run.formula("assumption", () => it.contract("terms.latest")(s));
    return lt(ZERO, int(it, value, "configuration", "outgoingVoters", "length"));
  },
};

/** Assumes that some entry of `entries` does not have the index that follows from `previous`. */
function assumeGap(subject: Subject, entries: Value, previous: Term): void {
  const { run } = subject;
  const [k, { length, at }] = [run.fresh("Int", "gap"), entries as Arr];
  run.assume(
    and(within(ZERO, k, length), not(eq(int(subject, at(k), "index"), add(previous, k, ONE)))),
  );
}

function stepCase(
  name: string,
  event: Shape,
  role: Role["kind"],
  sides: readonly (readonly [Cut, boolean])[],
): Case {
  const words = sides.flatMap(([cut, isTaken]) => (isTaken ? ` (${cut.words})` : []));
  return {
    title: `${name} to ${role}${words.join("")}`,
    explore(subject, begin) {
      const { run, config, past } = subject;
      const [s, e] = [shapes.stateWith(shapes.roles[role]).any("s", []), event.any("event", [])];
      subject.assume("invariant.settings", config);
      subject.assume("invariant.invariant", config, s, past);
      subject.assume("invariant.given", config, s, e, past);
      for (const [cut, isTaken] of sides)
        run.assume(isTaken ? cut.holds(subject, s, e) : not(cut.holds(subject, s, e)));
      if (name === WITH_GAP) {
        const message = field(run, e, "message");
        assumeGap(subject, field(run, message, "entries"), int(subject, message, "prevLogIndex"));
      }
      begin({ name: str("step"), config, state: s, event: e });
      const told = subject.startStep(e, int(subject, s, "commitIndex"));
      const result = subject.kernel("step")(config, s, e);
      judgeStep(
        subject,
        rec({ config, s, event: e, n: field(run, result, "state"), past }),
        field(run, result, "effects"),
        told,
      );
      return result;
    },
  };
}

function judgeStep(subject: Subject, step: Rec, effects: Value, told: Told): void {
  const { run, config, past } = subject;
  const n = step.raw("n");
  run.require(shapes.state.fits(n), "the next state has its type");
  subject.claim("invariant.invariant", config, n, past);
  subject.claim("rules.rules", step);
  subject.claim("reads.readRules", step);
  subject.claim("rules.writeRules", step, writeIn(subject, effects));
  subject.claim("effects.finalRules", step, run.read(told.applied));
  subject.claim("requests.requestRules", step);
  subject.claim("requests.outcomeRules", step, run.read(told.isRejected));
  const { point, rounds } = run;
  for (const { value, when, known, rounds: own } of run.outputs) {
    // What is known on its path simplifies the goal. The facts that arise here only define symbols.
    run.point = { ...point, condition: when, known: new Set([...point.known, ...known]) };
    run.rounds = own;
    run.require(shapes.effect.fits(value), "an effect has its type");
    subject.claim("effects.effectRules", step, value);
    subject.claim("reads.readEffectRules", step, value);
    subject.claim("requests.noticeRules", step, value);
  }
  [run.point, run.rounds] = [point, rounds];
}

/**
 * Requires that a step returns perhaps a write, and then exactly the effects that were emitted, in
 * their order. Returns that write, or null.
 */
function writeIn({ run, transition }: Subject, value: Value): Value {
  const own = (transition ?? refuse("a step that begins no transition")).effects;
  const effects = run.each(value, (it) =>
    it instanceof Builtin ? it.elements() : run.expect(it, "Arr"),
  ) as Arr;
  const writes = sub(effects.length, own.length);
  const k = run.fresh("Int", "position");
  const found = casesOf(effects.at(add(writes, k))).flatMap(([when, it]) =>
    typeOf(it) === "Effect" ? and(when, eq(it as Term, emitted(k))) : [],
  );
  const isInOrder = implies(within(ZERO, k, own.length), or(...found));
  run.require(
    and(or(eq(writes, ZERO), eq(writes, ONE)), isInOrder),
    "the effects are those that were emitted",
  );
  const [first, hasWrite] = [effects.at(ZERO), eq(writes, ONE)];
  const write = casesOf(first).find(([, it]) => typeOf(it) === "Rec")?.[1];
  const isWrite =
    write === undefined
      ? isType(null, "Rec")
      : and(isType(first, "Rec"), shapes.effects.persist.fits(write));
  run.require(implies(hasWrite, isWrite), "only a write comes before the other effects");
  return write === undefined ? null : merge(hasWrite, write, null);
}

const WITH_GAP = "append-entries-request with a gap";

function arrival(message: Shape): Shape {
  return record<{ kind: "message"; message: never }>({ kind: literal("message"), message });
}

function stepCases(): readonly Case[] {
  const { message: _, ...local } = shapes.events;
  const messages: Readonly<Record<Message["kind"] | typeof WITH_GAP, Shape>> = {
    ...shapes.messages,
    "append-entries-request": shapes.requestWithoutGap,
    [WITH_GAP]: shapes.messages["append-entries-request"],
  };
  const halves = (cut: Cut) => [false, true].map((it) => [cut, it] as const);
  // These two kinds may commit, and are the largest cases.
  const mayCommit: readonly (Event | Message)["kind"][] = ["append-entries-accepted", "persisted"];
  return (Object.keys(shapes.roles) as Role["kind"][]).flatMap((role) => {
    const casesOfKind = (
      name: string,
      event: Shape,
      ...sides: (readonly [Cut, boolean])[]
    ): Case[] => {
      const isLarge = role === "leader" && mayCommit.some((it) => it === name) && !sides[0]?.[1];
      if (!isLarge) return [stepCase(name, event, role, sides)];
      return halves(JOINT).map((side) => stepCase(name, event, role, [...sides, side]));
    };
    return [
      ...Object.entries(messages).flatMap(([name, it]) =>
        halves(NEWER).flatMap((side) => casesOfKind(name, open(arrival(it)), side)),
      ),
      ...Object.entries(local).flatMap(([name, it]) => casesOfKind(name, open(it))),
    ];
  });
}

function recoverCase(hasGap: boolean): Case {
  return {
    title: hasGap ? "recover with a gap" : "recover",
    explore(subject, begin) {
      const { run, config, past } = subject;
      const disk = open(hasGap ? shapes.durable : shapes.durableWithoutGap).any("disk", []);
      if (hasGap)
        assumeGap(
          subject,
          field(run, disk, "entries"),
          int(subject, disk, "snapshot", "lastIndex"),
        );
      begin({ name: str("recover"), config, disk });
      // It checks its arguments, and throws if it refuses them.
      subject.mayThrow = (calls) =>
        calls.includes("checkSettings") || calls.slice(-2).join() === "recover,assert";
      const result = subject.kernel("recover")(config, disk);
      if (hasGap) run.fail("a log with a gap is accepted");
      const n = field(run, result, "state");
      run.require(shapes.state.fits(n), "the first state has its type");
      subject.claim("invariant.settings", config);
      subject.claim("invariant.invariant", config, n, past);
      subject.claim("storage.recovered", disk, n, field(run, result, "effects"));
      return result;
    },
  };
}

const durableAfter: Case = {
  title: "durableAfter",
  explore(subject, begin) {
    const { run } = subject;
    const [s, n] = [shapes.state.any("s", []), shapes.state.any("n", [])];
    const [disk, write] = [
      open(shapes.durableWithoutGap).any("disk", []),
      shapes.writeWithoutGap.any("write", []),
    ];
    // The link shows that a disk and a write have no gap.
    for (const state of [s, n])
      subject.assume("invariant.invariant", subject.config, state, subject.past);
    begin({ name: str("durableAfter"), state: s, next: n, disk, write });
    const result = subject.kernel("durableAfter")(disk, write);
    const entries = run.expect(field(run, result, "entries"), "Arr");
    const first = add(int(subject, disk, "snapshot", "lastIndex"), ONE);
    const from = sub(add(int(subject, n, "log", "entries", "start"), ONE), first);
    if (entries.origin?.kind === "concat") {
      stateFilterIsSlice(
        run,
        entries.origin.first,
        from,
        sub(int(subject, write, "replaceFrom"), first),
      );
    }
    run.require(open(shapes.durable).fits(result), "the disk has its type");
    subject.claim("storage.written", s, n, disk, write, result);
    return result;
  },
};

/** A function of one argument, and the clauses about its argument and its result. */
function simpleCase(name: ContractCall["name"], from: Shape, to: Shape, clauses: string): Case {
  return {
    title: name,
    explore(subject, begin) {
      const argument = from.any("argument", []);
      begin({ name: str(name), argument });
      const result = subject.kernel(name)(argument);
      subject.run.require(to.fits(result), "the result has its type");
      subject.claim(clauses, argument, result);
      return result;
    },
  };
}

function settingsCase(hasOptions: boolean): Case {
  return {
    title: hasOptions ? "kernelConfig" : "kernelConfig without options",
    explore(subject, begin) {
      const id = text.any("id", []);
      const options = hasOptions ? shapes.options.any("options", []) : undefined;
      begin({ name: str("kernelConfig"), id, options });
      subject.mayThrow = (calls) => calls.includes("checkSettings");
      const config = subject.kernel("kernelConfig")(id, options);
      subject.run.require(shapes.config.fits(config), "the result has its type");
      subject.claim("storage.configured", id, options, config);
      return config;
    },
  };
}

const noConfiguration: Case = {
  title: "noConfiguration",
  explore(subject, begin) {
    begin({ name: str("noConfiguration") });
    const members = subject.program.exported(KERNEL, "noConfiguration");
    subject.run.require(shapes.configuration.fits(members), "it has its type");
    subject.claim("storage.ofNewcomer", members);
    return members;
  },
};

export const CASES: readonly Case[] = [
  ...stepCases(),
  recoverCase(false),
  recoverCase(true),
  durableAfter,
  simpleCase("initialDurable", shapes.configuration, shapes.durable, "storage.bootstrapped"),
  simpleCase(
    "transferOf",
    shapes.messages["install-snapshot-request"],
    shapes.transfer,
    "storage.reported",
  ),
  settingsCase(true),
  settingsCase(false),
  noConfiguration,
];
