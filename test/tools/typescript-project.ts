/** A protocol in TypeScript as projects write it, none of which Node loads by itself. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const PROTOCOL = `
  import { Role, Shape } from "./roles";
  import { Limit } from "@lib/limit";
  import { STEP } from "./step.js";
  const limit = new Limit(Role.Leader);
  export const protocol = {
    processes: { a: Role.Follower },
    inputs: (_: string, role: Role) => (role < limit.most ? ["rise"] : []),
    step: (_: string, role: Role): Shape => ({ next: role + STEP }),
    always: { known: { over: "process", holds: (role: Role) => role in Role } },
  };`;

/** Writes the project, with `more` in a module that it imports. Returns the protocol's file. */
export function writeProject(folder: string, type: string, more = ""): string {
  const files = {
    "package.json": JSON.stringify({ type }),
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@lib/*": ["./lib/*"] } } } // A comment.',
    "lib/limit.ts": "export class Limit { constructor(readonly most: number) {} }",
    "src/roles.ts": "export enum Role { Follower, Candidate, Leader }; export interface Shape {}",
    "src/step.ts": `export const STEP: number = 1; ${more}`,
    "src/protocol.ts": PROTOCOL,
  };
  for (const name of ["lib", "src"]) mkdirSync(join(folder, name), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return join(folder, "src/protocol.ts");
}
