/** Outcomes, model-checked. Each planted bug must show in the same bounds. */
import { readFileSync } from "node:fs";
import { build } from "esbuild";
import { expect, it } from "vitest";
import { checkProtocol, formatCounterexample } from "../../../model-checker/index.ts";
import { outcomes } from "./model.ts";
import { AGREED, HEALTHY, NOTICED, PAST, SCOPES, SETTLED_PAST } from "./scopes.ts";

type Name = keyof typeof SCOPES;

async function check(name: Name, model = { outcomes }) {
  const protocol = model.outcomes(SCOPES[name]);
  const result = await checkProtocol(protocol, { network: "unordered-duplicating" });
  const { violation } = result;
  return {
    ...result,
    story: violation && [violation.property, ...formatCounterexample(protocol, violation.steps)],
  };
}

it.each(Object.keys(SCOPES) as Name[])("all holds of %s", async (name) => {
  const { story, verdict, unreached, gaps } = await check(name);
  expect({ story, verdict, unreached, gaps }).toEqual({
    story: null,
    verdict: "exhausted",
    unreached: [],
    gaps: [],
  });
});

interface Bug {
  readonly what: string;
  /** In `shell/machine/` or `shell/snapshots/`. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly scope: Name;
  readonly breaks: string;
}

/** The model around a copy of the source that has the bug. */
async function planted({ file, from, to }: Bug) {
  const edit = ({ path }: { path: string }) => {
    const text = readFileSync(path, "utf8");
    expect(text).toContain(from);
    return { contents: text.replace(from, to), loader: "ts" as const };
  };
  const { outputFiles } = await build({
    stdin: {
      contents: 'export * from "./model.ts";',
      resolveDir: import.meta.dirname,
    },
    ...{ bundle: true, write: false, format: "esm", platform: "node" },
    plugins: [
      {
        name: "bug",
        setup: (it) =>
          it.onLoad({ filter: new RegExp(`shell/(machine|snapshots)/${file}$`) }, edit),
      },
    ],
  });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles![0]!.text)}`);
}

const bugs: readonly Bug[] = [
  {
    what: "a leader does not pause at a throw",
    file: "outcome-rule.ts",
    from: 'if (standing === "open") return undecided;',
    to: "",
    scope: "a server that decides alone, on disk",
    breaks: HEALTHY,
  },
  {
    what: "a follower does not wait for its leader",
    file: "outcome-rule.ts",
    from: '(judgeIn(ledger, term) !== undefined) return "open"',
    to: '(judgeIn(ledger, term) !== undefined) return leadership.isOwn ? "open" : "unjudged"',
    scope: "an upgrade that mends a throw",
    breaks: SETTLED_PAST,
  },
  {
    what: "a replica does not look ahead for failures",
    file: "outcome-rule.ts",
    from: "(outcomes.failures[index] !== undefined)",
    to: "(outcomes.failures[index] && leadership.isOwn)",
    scope: "an upgrade that mends a throw",
    breaks: SETTLED_PAST,
  },
  {
    what: "a notice counts before the log that it needs",
    file: "known-outcomes.ts",
    from: "if (needs <= known.index) return",
    to: "return",
    scope: "an upgrade that mends a throw",
    breaks: SETTLED_PAST,
  },
  {
    what: "a leader judges before it has committed an entry",
    file: "outcome-rule.ts",
    from: "leadership.isOwn && outcomes.term === leadership.term",
    to: "leadership.isOwn",
    scope: "a rollback on disk",
    breaks: SETTLED_PAST,
  },
  {
    what: "a successor reveals an inherited success at once",
    file: "outcome-rule.ts",
    from: " && at.term === leadership.term",
    to: "",
    scope: "three leaders",
    breaks: "no replica has the code that it asks for",
  },
  {
    what: "a success does not wait for its outcome record",
    file: "outcome-rule.ts",
    from: "isOwn && isPrompt(own, at) ?",
    to: "isOwn ?",
    scope: "a rollback on disk",
    breaks: SETTLED_PAST,
  },
  {
    what: "a successor stops for another text",
    file: "outcome-rule.ts",
    from: 'if (standing === "open") return undecided;',
    to: `if (at.term < leadership.term) return haltAt(own, step, "its text may differ");
      if (standing === "open") return undecided;`,
    scope: "another text, and the same behaviour",
    breaks: HEALTHY,
  },
  {
    what: "one outcome record covers several failures",
    file: "replica.ts",
    from: "const record = { after,",
    to: "if (position < open.length - 1) return []; const record = { after,",
    scope: "a burst of failures in place",
    breaks: HEALTHY,
  },
  {
    what: "a replica goes on where it should halt",
    file: "outcome-rule.ts",
    from: 'haltAt(own, step, "the log has that command as a success")',
    to: '"stands"',
    scope: "a rollback on disk",
    breaks: SETTLED_PAST,
  },
  {
    what: "a stored machine forgets at a restart what it had judged",
    file: "replica-state.ts",
    from: "judge === undefined || log[0] === undefined",
    to: "true",
    scope: "a hidden change on disk",
    breaks: NOTICED,
  },
  {
    what: "a leader closes what it held on disk without an outcome record",
    file: "replica.ts",
    from: "hasOwn ? succeededAfter :",
    to: "hasOwn ? at.index :",
    scope: "a rollback on disk",
    breaks: AGREED,
  },
  {
    what: "followers skip a command that changed the state before it threw",
    file: "reruns.ts",
    from: "reruns.unrepeated.includes(at.index)",
    to: "true",
    scope: "a change in place before a throw",
    breaks: PAST,
  },
  {
    what: "mended code keeps what a failed command has changed",
    file: "reruns.ts",
    from: "outcome?.failure && !isExhausted",
    to: "true",
    scope: "an upgrade that mends a throw",
    breaks: SETTLED_PAST,
  },
  {
    what: "a replica vouches for a failure that no judge has recorded",
    file: "replica.ts",
    from: "this.state.judgedAfter = entry.index;",
    to: "",
    scope: "a server that decides alone",
    breaks: HEALTHY,
  },
  {
    what: "a replica asks for the code of the leader that left a command open",
    file: "outcome-rule.ts",
    from: "heir?.term ?? at.term",
    to: "at.term",
    scope: "three leaders",
    breaks: "no replica has the code that it asks for",
  },
  {
    what: "each replica decides what a successor has kept through a crash",
    file: "known-outcomes.ts",
    from: "if (record.hasKept)",
    to: "if (false)",
    scope: "a successor crashes on disk",
    breaks: AGREED,
  },
  {
    what: "a disk vouches for what its server has decided alone",
    file: "known-outcomes.ts",
    from: "known.laxUpTo = entry.index;",
    to: ";",
    scope: "a server that decides alone, on disk",
    breaks: HEALTHY,
  },
  {
    what: "a snapshot lacks the ledger",
    file: "snapshot-contents.ts",
    from: "!isInSnapshots && version === 0 && !image && !sessions && !more.fields",
    to: "true",
    scope: "a new version",
    breaks: PAST,
  },
  {
    what: "a snapshot forgets that its term has a judge",
    file: "snapshot-contents.ts",
    from: "lastTerm, state, ledger,",
    to: "lastTerm, state, ledger: { ...ledger, term: 0 },",
    scope: "a rollback, with a snapshot",
    breaks: SETTLED_PAST,
  },
  {
    what: "a machine is told its own version",
    file: "apply-entry.ts",
    from: "index, ledger.version)",
    to: "index, machine.version)",
    scope: "a new version",
    breaks: PAST,
  },
];

it.each(bugs)("the check finds that $what", async (bug) => {
  expect((await check(bug.scope, await planted(bug))).violation?.property).toBe(bug.breaks);
});
