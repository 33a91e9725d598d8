/** The exit codes of the command. */
export const EXIT = {
  ok: 0,
  violated: 1,
  usage: 2,
  limit: 3,
  failed: 4,
  unknown: 5,
  internal: 70,
  interrupted: 130,
  closedPipe: 141,
  terminated: 143,
} as const;

/** What exit codes mean, by code. */
type Meanings = Readonly<Record<number, string>>;

/** The exit codes that every subcommand has. */
const ANY: Meanings = { 2: "bad usage or input", 70: "an internal error of quorate" };
const INTERRUPTED: Meanings = {
  130: "interrupted (143: terminated), after printing what was covered so far",
};
const SERVING: Meanings = {
  0: "a signal ended it",
  4: "a server could not start, or stopped by itself, and said why",
};
const CLIENT: Meanings = {
  0: "the request succeeded",
  4: "the request definitely failed",
  5: "the outcome is unknown: it may have happened",
};
const LIMIT = "stopped at a limit before everything was visited";

/** The further codes of each subcommand. */
const BY_SUBCOMMAND: Readonly<Record<string, Meanings>> = {
  cluster: SERVING,
  serve: { ...SERVING, 1: "an address to listen on is busy, or not there yet: start it again" },
  check: {
    ...INTERRUPTED,
    0:
      "every property holds in every state within the bounds or, " +
      'after "Tested", in all that was tried',
    1:
      'a property is violated, a "sometimes" property is unreached, ' +
      "a certificate is rejected, or --require-verified is not met",
    2: "bad usage or input, or an adapter error",
    3: `${LIMIT}, or --unbounded is inconclusive`,
  },
  verify: {
    ...INTERRUPTED,
    0: "Verified: every part of the plan passed; with --shard: every part of the shard",
    1: "a part failed",
    2: "bad usage or input, or shards that --merge refuses",
    3: "a part crashed, or was skipped, stopped or inconclusive; or --bug was not caught",
  },
  prove: {
    ...INTERRUPTED,
    0: "Proved: every selected case holds; with --confirm: Confirmed",
    1: "Refuted: a call breaks the contract or a duty; with --confirm: the solver says sat",
    2: "Refused: the source is outside the subset; or bad usage or input",
    3: "Unknown: some condition is neither proved nor refuted, or stopped at a limit",
  },
  replay: {
    0: "the trace replays exactly and violates nothing",
    1: "the trace replays exactly and shows its violation",
    2: "bad usage or input, or a trace that does not replay exactly",
    3: "stopped at the limit of memory",
  },
  explore: { 0: "a signal ended it, or the page was written" },
  scopes: { 0: "they were printed" },
  simulate: {
    ...INTERRUPTED,
    0: "nothing was found",
    1: "a run failed, or was not deterministic",
  },
  linearizability: {
    ...INTERRUPTED,
    0: "the history is linearizable",
    1: 'the history is not linearizable, or the check is "Incomplete"',
    3: "stopped at a limit before it was decided",
  },
  put: CLIENT,
  get: { ...CLIENT, 0: "the key is there", 1: "the key is absent" },
  delete: CLIENT,
  cas: CLIENT,
  list: CLIENT,
  status: {
    ...CLIENT,
    0: "all servers answer, and one leads",
    1: "a server does not answer, or none leads",
  },
  members: CLIENT,
  transfer: CLIENT,
  snapshot: CLIENT,
  backup: CLIENT,
  restore: { 0: "the directory was made" },
  certs: { 0: "all certificates are there" },
  inspect: { 0: "the storage is good", 1: "the storage is damaged" },
  migrate: { 0: "the log has today's format" },
  audit: {
    ...INTERRUPTED,
    0: "the journals, and the history if given, are verified",
    1: "a journal was changed, or shows a violation; the history does not pass",
    3:
      "a journal is missing, or none has a step; the history was not decided within limits; " +
      "or steps of an older kernel were not replayed",
  },
  tla: {
    ...INTERRUPTED,
    0: "check: every property holds in all states, or on all walks; prove: it is proved",
    1:
      'check: a violation, a deadlock, an unreached witness or "Incomplete"; ' +
      "prove: the invariant is not inductive",
    3: "check: stopped at a limit; prove: some condition is neither proved nor refuted",
  },
};

/** The exit codes of all subcommands together, for the general help. */
const ALL: Meanings = {
  0: "success; every checked property holds",
  1: "a property is violated; get: no such key; status: unhealthy; serve: a busy address",
  2: "bad usage or input, or a trace that does not replay exactly",
  3: "stopped at a limit before everything was visited or decided",
  4: "a server could not start, or stopped by itself; a request definitely failed",
  5: "the outcome of a request is unknown: it may have happened",
  70: "an internal error of quorate",
  130: "interrupted (143: terminated), after printing what was covered so far",
  141: "the reader closed the output before the work was done",
};

/** The exit codes of a subcommand, or of all, for the end of its help. */
export function exitCodesHelp(subcommand: string | undefined): string {
  const own = subcommand === undefined ? ALL : BY_SUBCOMMAND[subcommand];
  // Integer keys are enumerated in ascending order.
  const rows = Object.entries({ ...ANY, ...own });
  return ["EXIT CODES", ...rows.map(([code, text]) => `  ${code.padEnd(5)}${text}`)].join("\n");
}

/** Bad usage or input: the message says what is wrong, where, and what to do. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}
