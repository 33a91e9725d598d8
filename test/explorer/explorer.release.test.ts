/** The explorer without its page: stories, bugs and addresses. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { excerpts, scripts } from "../../explorer/content.ts";
import { addressOf, parseAddress } from "../../explorer/model/address.ts";
import { challenges } from "../../explorer/model/challenges.ts";
import { clusterName, clusterNamed } from "../../explorer/model/cluster.ts";
import { runOf, scriptTextOf, traceTextOf } from "../../explorer/model/files.ts";
import { kernelWith } from "../../explorer/model/kernels.ts";
import { linkTo } from "../../explorer/model/link.ts";
import { packed, unpacked } from "../../explorer/model/packed.ts";
import { rules } from "../../explorer/model/rules.ts";
import { after, initialRun, type Run, runLines } from "../../explorer/model/run.ts";
import { chapters } from "../../explorer/model/stories.ts";
import { bugs } from "../../model-checker/raft/catalog/bugs/index.ts";
import { readSpecification } from "../../model-checker/raft/conformance/conformance.ts";
import { defaultBounds } from "../../model-checker/raft/model/bounds.ts";
import { enabledActions } from "../../model-checker/raft/model/world.ts";
import { replay } from "../../model-checker/raft/trace/replay.ts";
import { parseTrace } from "../../model-checker/raft/trace/trace.ts";
import { runScript } from "../tools/script.ts";

const ROOT = join(import.meta.dirname, "../..");
const names = chapters.flatMap(({ stories }) => stories.map(({ id }) => id));

/** Lets something possible happen for each number, which picks it. */
function played(run: Run, picks: readonly number[]): Run {
  const frames = [...run.frames];
  for (const pick of picks) {
    const possible = enabledActions((frames.at(-1) as Run["frames"][0]).outcome.world);
    // Nobody has said yet who shall be a member.
    const actions = possible.filter((it) => it.kind !== "configure" || it.target !== "");
    const action = actions[pick % actions.length];
    const next = action === undefined ? { refused: "" } : after(frames, action);
    if (!("refused" in next)) frames.push(next);
  }
  return { ...run, frames };
}

function textsOf({ frames }: Run): readonly string[] {
  return frames.map(({ text }) => text);
}

describe("the stories", () => {
  it("are all interaction scripts", () => {
    expect(names.toSorted()).toEqual(Object.keys(scripts).toSorted());
  });

  it.each(names)("%s happens to its end, and breaks nothing", (name) => {
    const { frames, stopped } = initialRun(name, null);

    expect(stopped).toBeNull();
    expect(frames.length).toBeGreaterThan(2);
    expect(frames.flatMap(({ broken }) => broken)).toEqual([]);
  });
});

const lessons = chapters.flatMap(({ stories }) => stories).filter(({ lesson }) => lesson !== null);

describe("a bug", () => {
  it.each(lessons.map(({ id, lesson }) => [id, lesson]))("in %s breaks it: %s", (id, lesson) => {
    const { frames } = initialRun(id ?? "", lesson);
    expect(frames.flatMap(({ broken }) => broken).length).toBeGreaterThan(0);
  });

  it("of every name can be loaded", () => {
    for (const { name } of bugs) expect(kernelWith(name).step).toBeTypeOf("function");
  });

  it("makes a follower answer a stale read", () => {
    const { frames } = initialRun("read-at-follower", "follower-reads-alone");

    const [finding] = frames.at(-1)?.broken ?? [];

    expect(finding?.name).toBe("Reads Are Linearizable");
    expect(finding?.why.sentence).toContain("n3 answers read r1");
  });

  it("makes a leader commit too early, as in Figure 8", () => {
    const { frames } = initialRun("figure-8-overwritten", "figure-8");
    const names = frames.flatMap(({ broken }) => broken.map(({ name }) => name));
    expect(names).toContain("Leader Completeness");
  });
});

describe("a challenge", () => {
  const ways: Readonly<Record<string, string>> = {
    // The oldest message first: then candidates vote for each other, too.
    "vote-twice": "t1.t2.d12v.d13v.d21v.d12w.d23v.d32w.d21w",
    "vote-for-outdated-log": "t1.d12v.d21w.d12a.d21k.p1a.d12a.d21k.t3.t3.d32v2.d23w",
  };

  it.each(challenges)("can be reached: $goal", ({ bug, breaks }) => {
    const { run, outdated } = parseAddress(`3!${bug}~${ways[bug]}`);
    expect(outdated).toBeNull();
    expect(run.frames.at(-1)?.broken.map(({ name }) => name)).toContain(breaks);
  });
});

it("the specification that the page carries is the one that was read", async () => {
  const read = await readSpecification();
  const { modules, text } = unpacked(packed(read));
  expect(text).toBe(read.text);
  const withoutFiles = (value: unknown): unknown =>
    JSON.parse(JSON.stringify(value, (name, part) => (name === "file" ? "" : part)));
  expect(withoutFiles(modules)).toEqual(withoutFiles(read.modules));
});

describe("a refused vote", () => {
  it.each([
    ["t1.t2.d12v", "n2 has voted for itself"],
    ["t1.d12v.t3.d32v", "n2 has voted for n1"],
    ["t1.d12v.d21w.d12a.t3.t3.d32v2", "the log of n2 is ahead of n3's"],
    ["t1.t2.t2.d12v", "n2 is in term 2"],
  ])("after %s says why: %s", (steps, why) => {
    expect(parseAddress(`3~${steps}`).run.frames.at(-1)?.rule?.says).toContain(why);
  });
});

describe("a cluster", () => {
  it("has the name that it was made by", () => {
    for (const name of ["3", "5pc", "3pcltdfs", "4j2n1w1b2u9"]) {
      expect(clusterName(clusterNamed(name) ?? defaultBounds)).toBe(name);
    }
  });
});

describe("a run saved as a file", () => {
  const run = initialRun("3", "vote-twice");
  const steps = ["timeout n1", "timeout n2", "deliver n1 n3 request-vote"];
  const lines = [...steps, "deliver n2 n3 request-vote"].map((command) => ({
    command,
    note: null,
  }));
  const broken: Run = { ...run, ...runLines(run.frames, lines) };

  it("replays on the command line, with its violation", () => {
    const trace = parseTrace(traceTextOf(broken, 4));
    if ("fault" in trace) throw new Error(trace.fault);
    expect(trace).toMatchObject({ bug: "vote-twice", property: "One Vote Per Term" });
    expect(replay(trace, kernelWith("vote-twice"))).toMatchObject({ ok: true });
  });

  it("replays after a membership change, with the digests of all states", () => {
    const story = initialRun("membership-commits-twice", null);
    const trace = parseTrace(traceTextOf(story, story.frames.length - 1));
    if ("fault" in trace) throw new Error(trace.fault);
    expect(trace.actions.every(({ digest }) => digest !== null)).toBe(true);
    expect(replay(trace)).toMatchObject({ ok: true, violation: null });
  });

  it("is the same run when it is opened again", () => {
    const again = runOf(traceTextOf(broken, 4));
    expect(textsOf(again)).toEqual(textsOf(broken));
    expect(again.frames.at(-1)?.broken).toEqual(broken.frames.at(-1)?.broken);
  });

  it.each(["first-election", "figure-8-committed", "snapshot-joins"])("%s is a script", (name) => {
    const story = initialRun(name, null);
    const text = scriptTextOf(story, story.frames.length - 1);
    expect(runScript(text)).toBe(text);
  });

  it("opens as each script of the tests that begins with empty logs", () => {
    const texts = names.map((name) => readFileSync(join(ROOT, `test/scripts/${name}.txt`), "utf8"));
    for (const [i, text] of texts.entries()) {
      if (/^durable /m.test(text)) continue;
      expect(textsOf(runOf(text))).toEqual(textsOf(initialRun(names[i] ?? "", null)));
    }
  });

  it("is refused as a script whose steps changed something else", () => {
    expect(() => runOf(scriptTextOf(broken, 4))).toThrow("something else than the script says");
  });

  it("says which line is wrong", () => {
    expect(() => runOf("quorate trace 1\nproperty none\nbound servers x\n")).toThrow("line 3");
  });
});

describe("an address", () => {
  it("is what the command line makes of a counterexample", () => {
    const schedule = ["timeout n1", "deliver n1 n2 pre-vote#1"];
    const { run } = parseAddress(linkTo({ bounds: defaultBounds, bug: "vote-twice", schedule }));
    expect(textsOf(run)).toEqual(["start", ...schedule]);
    expect(run).toMatchObject({ start: "3pcw1b2", bug: "vote-twice" });
  });

  it("brings back whatever happened to a cluster", async () => {
    const picks = fc.array(fc.nat(), { maxLength: 25 });
    await fc.assert(
      fc.property(fc.constantFrom("3", "5"), picks, (start, picks) => {
        const run = played(initialRun(start, null), picks);
        const at = picks.length % run.frames.length;

        const visit = parseAddress(addressOf({ run, at }));

        expect(textsOf(visit.run)).toEqual(textsOf(run));
        expect(visit.at).toBe(at);
        expect(visit.outdated).toBeNull();
      }),
      { numRuns: 30 },
    );
  });

  it("brings back what a user did after a part of a story", () => {
    const story = initialRun("first-election", "vote-twice");
    const part = { ...story, frames: story.frames.slice(0, 4), userFrom: 4 };
    const run = played(part, [1, 2, 3]);

    const visit = parseAddress(addressOf({ run, at: 5 }));

    expect(textsOf(visit.run)).toEqual(textsOf(run));
    expect(visit.run).toMatchObject({ bug: "vote-twice", userFrom: 4 });
  });

  it("says so when its steps can no longer happen", () => {
    const { run, outdated } = parseAddress("3~t1.d23v.t2");
    expect(outdated).toContain("deliver n2 n3 request-vote#1");
    expect(textsOf(run)).toEqual(["start", "timeout n1"]);
  });

  it.each(["no-such-story", "3!no-such-bug", "0", "3z", "", "3~t1 %"])(
    "of nothing fails: %j",
    (text) => {
      expect(() => parseAddress(text)).toThrow(RangeError);
    },
  );
});

it("every rule names an action of the specification, and the kernel's file that says so too", () => {
  for (const { handler, tla } of rules) {
    if (tla !== null) expect(excerpts[tla]?.file).toBe("tla/Raft.tla");
    const file = handler === null ? undefined : excerpts[handler]?.file;
    if (tla === null || file === undefined) continue;
    const [head] = readFileSync(join(ROOT, file), "utf8").split("*/");
    // A crash happens to the host: no file of the kernel does it.
    if (tla !== "Crash") expect(head, file).toMatch(new RegExp(`\\b${tla}\\b`));
  }
});
