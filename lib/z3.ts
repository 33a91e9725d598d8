/** Z3 from the package z3-solver, an optional peer dependency. Both provers load it here. */

/** The solver cannot be started: the message says what to do. */
export class SolverMissing extends Error {
  override readonly name = "SolverMissing";
}

type Loaded = Awaited<ReturnType<typeof import("z3-solver")["init"]>>;

export interface Z3Package extends Pick<Loaded, "Z3" | "em"> {
  /** With its version. */
  readonly name: string;
  /** Without this, its threads keep Node running. */
  readonly close: () => Promise<void>;
}

/** @throws SolverMissing, with `alternative` after the advice to install the package. */
export async function loadZ3(alternative = ""): Promise<Z3Package> {
  const { init, killThreads } = await import("z3-solver").catch((error: Error) => {
    const reason = /Cannot find/.test(error.message) ? "" : ` (${error.message})`;
    const advice = `install it with \`npm install z3-solver\`${alternative}`;
    throw new SolverMissing(`the package z3-solver is not installed${reason}: ${advice}`);
  });
  // Its threads complain when they are ended.
  const { Z3, em } = await init({ printErr: () => {} });
  // On a busy machine it gives up waiting for them.
  const close = async (): Promise<void> => void (await killThreads(em).catch(() => {}));
  return { Z3, em, name: `Z3 ${Z3.get_full_version().replace(/^Z3 /, "")}`, close };
}
