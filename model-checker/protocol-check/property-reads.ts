/** Watches what the properties of a protocol read, on the user's own kinds of values. */

import { BlindReads } from "../../lib/reads/blind-reads.ts";
import { Place } from "../../lib/reads/places.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { PARAMETERS_OF_HOLDS } from "../protocol/evaluate-properties.ts";
import { isExplained } from "../protocol/explained-properties.ts";
import { outcomeOf } from "../protocol/outcome.ts";
import { copyOf } from "../protocol/plain-data.ts";
import { type Convert, mapSubject } from "../protocol/values/map-values.ts";
import { packingOf } from "../protocol/values/packed-protocol.ts";
import { watching } from "./hidden-effects.ts";

export type Part = "always" | "sometimes" | "eventually";
type AnyProperty = AnyProtocol["always"][string];
type Watch = (values: readonly unknown[]) => void;

const SEE_VIEWS: readonly AnyProperty["over"][] = ["pair", "all", "quorum", "process-history"];

/** The fields that only some steps have. */
const ANY_STEP = {
  event: { kind: "input", input: null, message: null, from: "" },
  sent: [{ to: "", message: null }],
  seen: [],
  detail: null,
  isCrash: true,
};

export class PropertyReads {
  readonly #given: AnyProtocol;
  readonly #own: AnyProtocol;
  readonly #unpack: Convert;
  readonly #names: readonly string[];
  readonly #all: BlindReads[] = [];
  /** The fields of the processes of which `view` was asked. */
  readonly #viewed: Place;
  #hasView: boolean | null = null;
  #restarted: Place | null = null;

  constructor(given: AnyProtocol) {
    const packed = packingOf(given);
    this.#given = given;
    this.#own = packed?.given ?? given;
    this.#unpack = packed?.unpack ?? ((it) => it);
    this.#names = Object.keys(given.processes);
    this.#viewed = new Place((key) => this.#names.includes(key));
  }

  get gaps(): readonly string[] {
    return [
      ...(this.#hasView === false ? ["`view` always returns undefined: return the view"] : []),
      ...this.#all.flatMap(({ gaps }) => gaps),
    ];
  }

  noteView(process: unknown, view: unknown): void {
    this.#viewed.note(this.#unpack(process));
    this.#hasView ||= this.#unpack(view) !== undefined;
  }

  /** What to call with the arguments of `holds`, once that call has passed its contract checks. */
  watcherOf(part: Part, name: string): Watch {
    const property = this.#own[part]?.[name] as AnyProperty;
    const { over, holds } = property;
    // A witness that reads nothing is not reached.
    if (part === "sometimes" || isExplained(holds)) return () => {};
    const seesViews = this.#own.view !== undefined && SEE_VIEWS.includes(over);
    const reads = new BlindReads({
      title: JSON.stringify(name),
      call: (...values) => watching({}, () => Reflect.apply(holds, property, values)),
      parameters: PARAMETERS_OF_HOLDS[over],
      names: this.#names,
      ...(over === "step" && { sample: ANY_STEP }),
      unpack: ([subject, ...rest]) => [
        mapSubject(over, subject, this.#unpack),
        ...rest.map(this.#unpack),
      ],
      // A dropped field may be read only in a rare state.
      watchesAll: seesViews,
      judge: (field) => {
        if (seesViews && this.#viewed.hasAnywhere(field)) return "dropped";
        return this.#afterRestart().hasAnywhere(field) ? "optional" : null;
      },
    });
    this.#all.push(reads);
    return (values) => reads.offer(values);
  }

  /** A field that only a restart sets is no mistake in a check without crashes. */
  #afterRestart(): Place {
    if (this.#restarted !== null) return this.#restarted;
    const { processes, restart } = this.#given;
    const place = new Place(() => false);
    for (const name of this.#names) {
      const restarted = (): unknown => restart?.call(this.#given, name, copyOf(processes[name]));
      outcomeOf(() => place.note(this.#unpack(watching({}, restarted))));
    }
    this.#restarted = place;
    return place;
  }
}
