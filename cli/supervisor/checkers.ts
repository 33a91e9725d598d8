/** The subcommands whose memory depends on a user's input. */
export const CHECKERS: readonly string[] = ["check", "replay", "tla", "linearizability", "audit"];
