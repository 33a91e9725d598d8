/**
 * Checks that a certificate is an inductive invariant which implies the `always` properties:
 *
 * 1. The initial state is in a box.
 * 2. Every step from a box satisfies the step properties, and ends in a box.
 * 3. Every state of a box satisfies the other properties.
 *
 * It calls the protocol's own functions, and trusts nothing of the certificate or the search. The
 * network is monotonic, and crashes are unlimited if `bounds` allow one. A certificate that uses a
 * permutation other than the identity also rests on the protocol's declared symmetry.
 */
import type { Packet, Protocol, ProtocolBounds, ProtocolEvent } from "../protocol/protocol.ts";
import { budgetOf, countOf, crashStep, signed, symmetriesOf } from "../protocol/reference-model.ts";
import { renamed } from "../protocol/symmetry.ts";
import { encode, isEqual } from "../search/canonical.ts";
import { Interned } from "../search/interned.ts";
import type { Certificate, CertificateBox } from "./certificate-format.ts";
import { memo } from "./memo.ts";
import { StateProperties } from "./verify-properties.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;
type Ids = ReadonlySet<number>;

/** A box. Numbers are ids of values. `inboxes` has one more entry than there are processes. */
interface Box {
  readonly auxiliary: number;
  readonly states: readonly Ids[];
  readonly inboxes: readonly Ids[];
}

/** A step of one process. `change` is the id of its budget, its process and its facts. */
interface Step {
  readonly change: number;
  readonly next: number;
  readonly sent: readonly number[];
  readonly violated: string | null;
}

/** The certificate is not what it claims to be. */
export class CertificateError extends Error {
  override readonly name = "CertificateError";
}

/**
 * Yields now and then, after each box with their count. Returns the number of local steps that it
 * took.
 * @throws CertificateError unless `certificate` proves the properties of `protocol`.
 */
export function* verification(
  protocol: Any,
  bounds: ProtocolBounds,
  certificate: Certificate,
  symmetry: boolean,
): Generator<number | undefined, number> {
  if (certificate?.format !== "quorate-certificate") reject("it is no certificate");
  if (certificate.version !== 1) reject(`version ${certificate.version} is unknown`);
  if (Object.keys(protocol.always).length === 0) reject("the protocol has no safety property");
  const verifier = new Verifier(protocol, bounds, certificate, symmetry);
  verifier.checkInitiation();
  for (const [index, box] of certificate.boxes.entries()) {
    yield* verifier.checkBox(box, `box ${index}`);
    yield index + 1;
  }
  return verifier.calls;
}

class Verifier {
  calls = 0;
  private readonly protocol: Any;
  private readonly bounds: ProtocolBounds;
  private readonly certificate: Certificate;
  private readonly names: readonly string[];
  private readonly permutations: readonly ReadonlyMap<string, string>[];
  private readonly forged: readonly (Packet<unknown> & { readonly quoted: readonly string[] })[];
  private readonly values = new Interned<unknown>();
  private readonly properties: StateProperties;
  /** The id that `idOf` gave last. */
  private latest = -1;

  constructor(protocol: Any, bounds: ProtocolBounds, certificate: Certificate, symmetry: boolean) {
    const { byzantine = [] } = bounds;
    [this.protocol, this.bounds, this.certificate] = [protocol, bounds, certificate];
    this.names = Object.keys(protocol.processes).filter((name) => !byzantine.includes(name));
    const declared = new Map(symmetriesOf(protocol, bounds, symmetry).map((it) => [moved(it), it]));
    this.permutations = certificate.permutations.map(
      (it) =>
        declared.get(moved(it)) ?? reject(`${moved(it)} is no symmetry that this check may use`),
    );
    this.forged = byzantine.flatMap((from) =>
      (protocol.byzantineMessages?.(from) ?? []).map(({ to, message, quotes = [] }) => {
        return { from, to, message, quoted: quotes.map(signed) };
      }),
    );
    this.properties = new StateProperties(protocol, this.names, this.values);
  }

  checkInitiation(): void {
    const { processes, packets = [], history } = this.protocol;
    const sent = this.packetIds(packets);
    const initial = {
      auxiliary: this.values.intern({ history: history?.initial ?? null, spent: {} }),
      states: this.names.map((name) => new Set([this.values.intern(processes[name])])),
      inboxes: [...this.names, ""].map(
        (_, i) => new Set(sent.filter((it) => this.placeOf(it) === i)),
      ),
    };
    const box = this.boxAt(at(this.certificate.initial, 0), at(this.certificate.initial, 1));
    if (box.auxiliary === initial.auxiliary && contains(box, initial, -1)) return;
    reject("the initial state is in no box");
  }

  *checkBox(given: CertificateBox, where: string): Generator<undefined> {
    const box = this.read(given, -1);
    const { history } = this.values.values[box.auxiliary] as { readonly history: unknown };
    const violated = yield* this.properties.violatedIn(box.states, this.values.intern(history));
    if (violated !== null) reject(`${where} holds a state that violates "${violated}"`);
    const candidates = [box];
    for (let i = 0; i < given.successors.length; i += 2) {
      candidates.push(this.boxAt(at(given.successors, i), at(given.successors, i + 1)));
    }
    const packets = this.forged.length === 0 ? [] : box.inboxes.flatMap((inbox) => [...inbox]);
    const signatures = packets.map((it) => signed(this.values.values[it] as Packet<unknown>));
    const forged = this.forged.filter((it) => it.quoted.every((one) => signatures.includes(one)));
    const forgedIds = this.packetIds(forged);
    for (const [i, name] of this.names.entries()) {
      // The others stay as they are, and no packet leaves the network.
      const targets = candidates.filter((it) => contains(it, box, i));
      const extra = forgedIds.filter((it) => this.placeOf(it) === i).join();
      for (const step of this.stepsFrom(i, at(given.states, i), at(given.inboxes, i), extra)) {
        const auxiliary = this.after(box.auxiliary, step.change);
        if (auxiliary === null) continue;
        if (step.violated !== null) reject(`a step of ${name} in ${where} ${step.violated}`);
        const holdsResult = (it: Box): boolean =>
          it.auxiliary === auxiliary &&
          at(it.states, i).has(step.next) &&
          step.sent.every((packet) => at(it.inboxes, this.placeOf(packet)).has(packet));
        if (!targets.some(holdsResult)) reject(`a step of ${name} in ${where} ends in no box`);
      }
    }
  }

  /** The states that permutation `r` maps into box `index`. */
  private boxAt(index: number, r: number): Box {
    return this.read(at(this.certificate.boxes, index), r);
  }

  private read({ auxiliary, states, inboxes }: CertificateBox, r: number): Box {
    const places = this.names.map((it) => this.names.indexOf(this.permutations[r]?.get(it) ?? it));
    return {
      auxiliary: this.preimage("auxiliaries", auxiliary, r),
      states: places.map((i) => this.setAt("states", at(states, i), r)),
      inboxes: [...places, places.length].map((i) => this.setAt("packets", at(inboxes, i), r)),
    };
  }

  private readonly setAt = memo((list: "states" | "packets", set: number, r: number): Ids => {
    const members = at(this.certificate[list === "states" ? "stateSets" : "packetSets"], set);
    return new Set(members.map((index) => this.preimage(list, index, r)));
  });

  /** The id of a value of the certificate under the inverse of permutation `r`; -1: as it is. */
  private readonly preimage = memo(
    (list: "states" | "packets" | "auxiliaries", index: number, r: number): number => {
      const value = at<unknown>(this.certificate[list], index);
      if (r === -1) return this.values.intern(value);
      const names = at(this.permutations, r);
      const rename = this.protocol.rename?.bind(this.protocol) ?? renamed;
      const original = rename(value, new Map([...names].map(([from, to]) => [to, from])));
      // A renaming that sorts could let a value stand for another, whose steps nobody checks.
      if (encode(rename(original, names)) === encode(value)) return this.values.intern(original);
      return reject(`${list}[${index}] changes when it is renamed back and forth`);
    },
  );

  /** The distinct steps of a set of local states. `forged` lists more packets, with commas. */
  private readonly stepsFrom = memo((i: number, states: number, inbox: number, forged: string) => {
    const packets = [...this.setAt("packets", inbox, -1), ...forged.split(",").filter(Boolean)];
    const steps = [...this.setAt("states", states, -1)].flatMap((state) => [
      ...this.ownSteps(i, state),
      ...packets.flatMap((packet) => this.delivery(i, state, Number(packet))),
    ]);
    return [...new Set(steps)];
  });

  private readonly ownSteps = memo((i: number, state: number): readonly Step[] => {
    const [name, before] = [at(this.names, i), this.values.values[state]];
    const { protocol, bounds } = this;
    const steps = (protocol.inputs?.(name, before) ?? []).flatMap((input) => {
      const isLimited = countOf(bounds.inputs, budgetOf(this.bounds, input)) !== undefined;
      return this.take(
        name,
        before,
        { kind: "input", input },
        isLimited ? budgetOf(this.bounds, input) : null,
      );
    });
    if ((bounds.crashes ?? 0) === 0) return steps;
    const next = protocol.restart?.(name, before) ?? protocol.processes[name];
    const violated = this.properties.violatedBy(crashStep(name, before, next));
    return [...steps, this.stepOf([null, name, []], next, [], violated)];
  });

  private readonly delivery = memo((i: number, state: number, packet: number): readonly Step[] => {
    const { from, message } = this.values.values[packet] as Packet<unknown>;
    const event = { kind: "message", message, from } as const;
    return this.take(at(this.names, i), this.values.values[state], event, null);
  });

  private take(
    name: string,
    before: unknown,
    event: ProtocolEvent<unknown, unknown>,
    budget: string | null,
  ): readonly Step[] {
    this.calls += 1;
    let step: ReturnType<Any["step"]>;
    try {
      step = this.protocol.step(name, before, event);
    } catch (error) {
      return [this.stepOf([budget, name, []], before, [], `throws ${error}`)];
    }
    if (step === null) return [];
    const sent = this.packetIds((step.sent ?? []).map((it) => ({ ...it, from: name })));
    const violated = this.properties.violatedBy({ ...step, name, before, event });
    return [this.stepOf([budget, name, step.seen ?? []], step.next, sent, violated)];
  }

  private stepOf(
    change: Change,
    next: unknown,
    sent: readonly number[],
    violated: string | null,
  ): Step {
    return this.unique(this.values.intern(change), this.idOf(next), sent.join(), violated);
  }

  /** Most deliveries leave the state as it is, and a comparison is cheaper than an encoding. */
  private idOf(state: unknown): number {
    if (!isEqual(state, this.values.values[this.latest])) this.latest = this.values.intern(state);
    return this.latest;
  }

  private readonly unique = memo(
    (change: number, next: number, sent: string, violated: string | null): Step => {
      return { change, next, sent: sent === "" ? [] : sent.split(",").map(Number), violated };
    },
  );

  /** The auxiliary state after a change; null if a budget or the history rules the step out. */
  private readonly after = memo((auxiliary: number, change: number): number | null => {
    let { history, spent } = this.values.values[auxiliary] as Certificate["auxiliaries"][number];
    const [budget, name, facts] = this.values.values[change] as Change;
    if (budget !== null) {
      const used = countOf(spent, budget) ?? 0;
      if (used >= (countOf(this.bounds.inputs, budget) as number)) return null;
      spent = { ...spent, [budget]: used + 1 };
    }
    for (const fact of this.protocol.history === undefined ? [] : facts) {
      history = this.protocol.history?.after(history, fact, name);
      if (history === null) return null;
    }
    return this.values.intern({ history, spent });
  });

  /** Of packets to Byzantine processes, only those count that they can quote. */
  private packetIds(packets: readonly Packet<unknown>[]): number[] {
    const isQuoted = (packet: Packet<unknown>): boolean =>
      this.forged.some(({ quoted }) => quoted.includes(signed(packet)));
    return packets
      .filter((packet) => this.names.includes(packet.to) || isQuoted(packet))
      .map(({ from, to, message }) => this.values.intern({ from, to, message }));
  }

  private placeOf(packet: number): number {
    const place = this.names.indexOf((this.values.values[packet] as Packet<unknown>).to);
    return place === -1 ? this.names.length : place;
  }
}

type Change = readonly [budget: string | null, name: string, facts: readonly unknown[]];

/** Whether `outer` has all packets and local states of `inner`, leaving out process `except`. */
function contains(outer: Box, inner: Box, except: number): boolean {
  return (
    inner.states.every((set, i) => i === except || isSubset(set, at(outer.states, i))) &&
    inner.inboxes.every((set, i) => isSubset(set, at(outer.inboxes, i)))
  );
}

function isSubset(inner: Ids, outer: Ids): boolean {
  if (inner === outer) return true;
  for (const id of inner) if (!outer.has(id)) return false;
  return true;
}

/** A permutation as text, without the names that it leaves alone. */
function moved(pairs: Iterable<readonly [string, string]>): string {
  return encode([...pairs].filter(([from, to]) => from !== to).sort());
}

function at<T>(list: readonly T[], index: number): T {
  if (Number.isInteger(index) && index >= 0 && index < list.length) return list[index] as T;
  return reject(`it refers to place ${index} of a list of ${list.length}`);
}

function reject(why: string): never {
  throw new CertificateError(why);
}
