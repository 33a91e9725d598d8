/** The entry of the code that runs inside the sandbox: the shell, as a program imports it. */
export { generalOptions } from "../../shell/api/options.ts";
export {
  backupDirectory,
  backupServer,
  fileJournal,
  inspectStorage,
  migrateStorage,
  restoreDirectory,
  sqliteMachine,
  startServer,
} from "../../shell/index.ts";
export { limitSessions } from "../../shell/machine/sessions.ts";
export { openStores } from "../../shell/storage/store.ts";
export { snapshotForm } from "../../state-machine/snapshot-form.ts";
export { inheritSource } from "../../state-machine/source.ts";

export type Settled<A> = { readonly value: A } | { readonly error: Error };

/** A handler from outside would be queued where it was made, and not run during a simulation. */
export async function settle<A>(
  work: () => Promise<A> | A,
  done: (outcome: Settled<A>) => void,
): Promise<void> {
  let outcome: Settled<A>;
  try {
    outcome = { value: await work() };
  } catch (error) {
    outcome = { error: error as Error };
  }
  done(outcome);
}
