/** Prints and saves the runs that answer a user's questions, each as soon as it is found. */
import { format, parse } from "node:path";
import { counted, wrapped } from "../../lib/text/format.ts";
import { clusterPhrase } from "../../model-checker/raft/trace/render/bounds.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import type { ProgressHandle } from "../common/conclusion.ts";
import { canRewrite, paint, printLines, rewrite, screen } from "../common/terminal.ts";
import { counterexampleReport, type Shrunk, save, subjectLines } from "./counterexample-report.ts";
import type { Settings } from "./kernel-settings.ts";

export class Answers {
  readonly runs: Shrunk[] = [];
  readonly #settings: Settings;
  /** Whether each run has a cluster of its own, which the verdict does not name. */
  readonly #namesCluster: boolean;
  readonly #slugs = new Set<string>();

  constructor(settings: Settings, namesCluster = false) {
    this.#settings = settings;
    this.#namesCluster = namesCluster;
  }

  /** The lines that must precede the verdict, unless they were printed with an answer. */
  get heading(): readonly string[] {
    return this.runs.length === 0 ? subjectLines(this.#settings) : [];
  }

  /**
   * The first violation gets the files that the user has named, and until then the first run has
   * them. The others get files beside them.
   */
  add(run: Shrunk, { tell }: ProgressHandle): void {
    const { heading } = this;
    const { json, quiet, canColor } = this.#settings;
    const { property, own, schedule, prefix, bounds } = run.trace;
    const isFirstViolation = own !== "goal" && this.runs.every(({ trace }) => trace.own === "goal");
    const moved = isFirstViolation ? this.vacateFiles() : [];
    const getsFiles = isFirstViolation || this.runs.length === 0;
    const settings = getsFiles ? this.#settings : this.#beside(property);
    save(run, settings);
    this.runs.push(run);
    const [word, colour] =
      own === "goal" ? ["Reached", "green" as const] : ["Violated", "red" as const];
    const ofFrom = prefix === undefined ? "" : `, of which ${prefix} are from your schedule`;
    const rest = `: ${titleOf(property)}, by ${counted(schedule.length, "action")}${ofFrom}.`;
    if (json || quiet) return tell(`${word}${rest}`);
    const { width } = screen(canColor);
    // The line of progress shares the terminal.
    if (canRewrite()) rewrite("");
    printLines([
      ...heading,
      ...moved,
      `${paint(canColor)(word, colour)}${rest}`,
      ...(this.#namesCluster ? wrapped(`Cluster: ${clusterPhrase(bounds)}`, 2, width, 2) : []),
      ...counterexampleReport(run, [""], settings),
      ...(settings.svgFile === null ? [] : [`picture:   ${settings.svgFile}`]),
      "",
    ]);
  }

  /** Frees the files that the user has named, for a counterexample. Returns lines that say so. */
  vacateFiles(): readonly string[] {
    const [first] = this.runs;
    if (first === undefined) return [];
    const settings = this.#beside(first.trace.property);
    save(first, settings);
    const files = [settings.traceFile, settings.svgFile].filter((it) => it !== null).join(" and ");
    return files === "" ? [] : [`The run to ${first.trace.property} has moved to ${files}.`, ""];
  }

  #beside(property: string): Settings {
    const slug = this.#slugOf(property);
    const renamed = (file: string | null): string | null => {
      if (file === null) return null;
      const { dir, name, ext } = parse(file);
      return format({ dir, name: `${name}.${slug}`, ext });
    };
    const { traceFile, svgFile } = this.#settings;
    return { ...this.#settings, traceFile: renamed(traceFile), svgFile: renamed(svgFile) };
  }

  /** The slugs are given out in the order of the runs, so the first run's is always free. */
  #slugOf(property: string): string {
    const plain = (name: string): string =>
      (name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? ["goal"]).join("-").slice(0, 60);
    const first = this.runs[0]?.trace.property ?? property;
    let slug = plain(property);
    if (property === first) return slug;
    while (slug === plain(first) || this.#slugs.has(slug)) slug += `-${this.runs.length + 1}`;
    this.#slugs.add(slug);
    return slug;
  }
}
