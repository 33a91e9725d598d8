/** SIGHUP, by which a daemon is told to read its files again. */

export interface HangUp {
  /** Enables `work`, and runs it at once if a signal came before. */
  readonly begin: () => void;
  /** Stops listening: then the signal ends the process, as it does others. */
  readonly dispose: () => void;
}

/** Runs `work` at every SIGHUP. A signal before `begin` is deferred. */
export function onHangUp(work: () => void): HangUp {
  let hasBegun = false;
  let isDue = false;
  const hungUp = (): void => {
    if (hasBegun) work();
    else isDue = true;
  };
  process.on("SIGHUP", hungUp);
  return {
    begin: () => {
      hasBegun = true;
      if (isDue) work();
    },
    dispose: () => {
      process.off("SIGHUP", hungUp);
    },
  };
}
