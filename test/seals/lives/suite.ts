/** Declares one test for each life of each program or deploy. */
import { it } from "vitest";
import type { Deploy, Program } from "../corpus/program.ts";
import { buildOf, runsOnPortable } from "./build.ts";
import { lifeOfDeploy, lifeOfProgram, type Setting } from "./lives.ts";
import { inMemory, onDisk, portable } from "./sites.ts";

type Settings = Record<string, Setting>;

export const PORTABLE: Settings = {
  "one portable server": { site: portable, size: 1 },
  "three portable servers": { site: portable, size: 3 },
};

export const IN_MEMORY: Settings = {
  "one full server": { site: inMemory, size: 1, restores: true },
  "three full servers": { site: inMemory, size: 3 },
};

export const ONE_ON_DISK: Settings = { "one full server on disk": { site: onDisk, size: 1 } };

export const THREE_ON_DISK: Settings = {
  "three full servers on disk": { site: onDisk, size: 3, restores: true },
};

export function settingsFor(settings: Settings, ...programs: Program[]) {
  const isPossible = ({ site }: Setting) => site !== portable || programs.every(runsOnPortable);
  return Object.entries(settings).filter(([, setting]) => isPossible(setting));
}

export function testPrograms(programs: Record<string, Program>, settings: Settings): void {
  for (const [name, program] of Object.entries(programs)) {
    for (const [where, setting] of settingsFor(settings, program)) {
      it(`the program ${name} goes on, on ${where}`, () =>
        lifeOfProgram(buildOf(program), setting));
    }
  }
}

export function testDeploys(deploys: Record<string, Deploy>, settings: Settings): void {
  for (const [name, { before, after, isOneWay }] of Object.entries(deploys)) {
    const change = { before: buildOf(before), after: buildOf(after), isOneWay };
    for (const [where, setting] of settingsFor(settings, before, after)) {
      it(`the deploy ${name} goes on, on ${where}`, () => lifeOfDeploy(change, setting));
    }
  }
}
