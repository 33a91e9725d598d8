/** The duties of a server around the proved rules of sessions. */
import { type Duty, edit, known, neither, SESSIONS_REPLAY } from "./duty.ts";

const [SESSION, SENDER] = ["shell/calls/session.ts", "shell/calls/attempt-sender.ts"];
const TABLE = "shell/machine/sessions.ts";
const portable = "It has no `server.session()`.";

export const SESSION_DUTIES: readonly Duty[] = [
  {
    of: "results",
    quotes: ["returns no promise", "Then `apply` must return a state"],
    ...neither("The state machine is the user's."),
  },
  {
    of: "results",
    quotes: [
      "except where the full server keeps the JSON rule",
      "the JSON rule for responses is not in force",
    ],
    full: [
      edit(
        "keeps the JSON rule in a new term",
        ["shell/machine/recorder.ts", "anyResponse: true }", "anyResponse: undefined }"],
        ["shell/api/protections.ci.test.ts", "has no id yet"],
      ),
    ],
    portable: "It never uses the JSON rule: only the full server imports `withResponseRule`.",
  },
  {
    of: "results",
    quotes: ["reports that failure to the sessions"],
    full: [
      edit(
        "drops what the sessions make of a failure",
        ["shell/machine/used-numbers.ts", "{ ...step, at, usesNumber", "{ ...step, usesNumber"],
        ["shell/machine/used-numbers.test.ts", "gives each retry the first failure"],
      ),
    ],
    portable: "A throw of `apply` stops it, so no retry follows.",
  },
  {
    of: "clients",
    quotes: ["no two sessions draw the same number", "no two sessions have the same number"],
    full: [
      edit(
        "draws only 4 random bits",
        [SESSION, "readBigUInt64BE() >> 12n", "readBigUInt64BE() >> 60n"],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "senders",
    quotes: ["a session has one command at a time", "waits for one attempt at a time"],
    full: [
      edit(
        "gives one idle session to several calls",
        [SESSION, "this.#idle.pop()", "this.#idle.at(-1)"],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "senders",
    quotes: ["gives them their previous result and a committed index", "that index is committed"],
    full: [
      edit(
        "forgets the doubt that a rule has returned",
        [
          SESSION,
          "session.command = command;",
          "session.command = { ...command, isInDoubt: false };",
        ],
        SESSIONS_REPLAY,
      ),
      edit(
        "passes an index that is not committed",
        [SESSION, "before.appliedIndex,", "before.appliedIndex + 5,"],
        SESSIONS_REPLAY,
      ),
      edit(
        "sends another `since` than the rule has chosen",
        [
          SESSION,
          "headerText(session.command.header)",
          "headerText({ ...session.command.header, since: before.appliedIndex })",
        ],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "senders",
    quotes: ["It tells them how each attempt has failed", "denies a command only here"],
    full: [
      edit(
        "denies a command that the rule leaves in doubt",
        [
          SESSION,
          'if (action === "deny") return call.end({ error });',
          'if (failure !== "unknown") return call.end({ error });',
        ],
        ["shell/calls/session.ci.test.ts", "a refusal after a lost answer"],
      ),
      edit(
        "denies every open command when it stops",
        [
          SESSION,
          'adopt(session, decision) === "deny"',
          'adopt(session, decision) === "deny" || queue.stage === "closed"',
        ],
        ["shell/calls/session-doubt.ci.test.ts", "a server that stops"],
      ),
    ],
    portable,
  },
  {
    of: "forwarding",
    quotes: ["unchanged and at most once", "proposed unchanged, and at most once"],
    full: [
      edit(
        "sends a batch again after a lost answer",
        [
          SENDER,
          "else for (const it of batch) tell(it, answer);",
          "else for (const it of batch) this.send(it);",
        ],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "forwarding",
    quotes: ["counts as refused only if", "an attempt that has run, or may still run"],
    full: [
      known("calls a batch refused whose answer is lost", "lost-batch-is-refused", SESSIONS_REPLAY),
      edit(
        "takes an unknown outcome for a refusal",
        ["shell/calls/endings.ts", 'return "unknown";', 'return "passing";'],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "tables",
    quotes: [
      "passes every committed command of a session",
      "the table gets each such entry",
      "all servers do so at the same entries",
    ],
    full: [
      edit(
        "lets no session expire at every other entry",
        [TABLE, "evict(admitted, maxSessions)", "evict(admitted, maxSessions + (index % 2))"],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "tables",
    quotes: ["runs the command only if the table admits it"],
    full: [
      edit(
        "runs the command of an expired session",
        [TABLE, 'admitted === "expired" ? EXPIRED :', 'admitted === "expired" ? sessions :'],
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
  {
    of: "tables",
    quotes: ["outlasts snapshots, and commands that throw"],
    full: [
      known("leaves the table out of a snapshot", "snapshot-loses-sessions", SESSIONS_REPLAY),
      edit(
        "forgets in a snapshot that sessions have expired",
        [TABLE, "return [expiredUpTo, ...all", "return [0, ...all"],
        SESSIONS_REPLAY,
      ),
      known(
        "does not note a failed command in its session",
        "known-failure-leaves-session",
        SESSIONS_REPLAY,
      ),
    ],
    portable,
  },
];
