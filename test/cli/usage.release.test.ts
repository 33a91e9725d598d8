import { describe, expect, it } from "vitest";
import { moduleOf, quorate, quorateProcess, refusalOf, refusalTable } from "./run.ts";

describe("help and version", () => {
  it.each([
    [["--help"], ["check", "replay", "scopes", "EXIT CODES", "130"]],
    [
      ["check", "--help"],
      ["--servers N", "--network unordered|fifo", "--trace FILE", "--from FILE", "--all", "EXIT"],
    ],
    [
      ["replay", "--help"],
      ["FILE", "--json", "--quiet", "EXIT CODES"],
    ],
  ])("quorate %j explains itself", async (args, parts) => {
    const { code, stdout, stderr } = await quorate(args);
    expect(code).toBe(0);
    expect(stderr).toBe("");
    for (const part of parts) expect(stdout).toContain(part);
  });

  it("says which exit codes a subcommand has, and metavars as such", async () => {
    const help = async (...args: readonly string[]): Promise<string> =>
      (await quorate([...args, "--help"])).stdout;
    const codesIn = (text: string): readonly string[] =>
      [...(text.split("EXIT CODES")[1] ?? "").matchAll(/^ {2}(\d+) +\S/gm)].map(
        ([, it]) => it ?? "",
      );
    const all = await help();
    expect(codesIn(all)).toEqual(["0", "1", "2", "3", "4", "5", "70", "130", "141"]);
    const names = (all.split("SUBCOMMANDS")[1] ?? "").matchAll(/^ {2}([a-z]+) /gm);
    const texts = new Map<string, string>();
    for (const [, name = ""] of names) texts.set(name, await help(name));
    expect(texts.size).toBeGreaterThan(15);
    for (const [name, text] of texts) {
      expect(codesIn(text), name).toEqual(expect.arrayContaining(["0", "2", "70"]));
      expect(text, name).not.toMatch(/--\S+ choice\b/);
    }
    expect(codesIn(texts.get("put") ?? "")).toEqual(["0", "2", "4", "5", "70"]);
    expect(codesIn(texts.get("check") ?? "")).toEqual(["0", "1", "2", "3", "70", "130"]);
    expect(texts.get("get")).toContain("1    the key is absent");
  });

  it("groups the subcommands by task", async () => {
    const { stdout } = await quorate(["--help"]);
    const groups = [...stdout.matchAll(/^ (\w.*):\n {2}(\w+)/gm)].map((it) =>
      it.slice(1).join(": "),
    );
    expect(groups).toEqual([
      "Check: check",
      "Test: simulate",
      "Run a server: cluster",
      "Talk to a cluster: put",
      "Audit: audit",
    ]);
  });

  it("prints the version of the package", async () => {
    const ran = await quorate(["--version"]);
    expect(ran).toEqual({
      code: 0,
      stdout: expect.stringMatching(/^quorate \d+\.\d+\.\d+\n$/),
      stderr: "",
    });
  });

  it("is bad usage without a subcommand", async () => {
    const { code, stdout } = await quorate([]);
    expect(code).toBe(2);
    expect(stdout).toContain("SUBCOMMANDS");
  });

  it("lists the scopes to run after a change, and refuses a file of no kernel", async () => {
    const { code, stdout } = await quorate(["scopes", "--changed", "my-kernel/snapshot.ts"]);
    expect(code).toBe(0);
    expect(stdout).toContain("npx quorate check snapshot-conflict\n");
    expect(stdout).not.toContain("check reads");
    const refused = await quorate(["scopes", "--changed", "README.md"]);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toContain("expected a file of kernel/");
  });

  it("lists the scopes with their bounds", async () => {
    const { code, stdout } = await quorate(["scopes"]);
    expect(code).toBe(0);
    for (const name of ["smoke: ", "default: ", "deep (large): "]) expect(stdout).toContain(name);
    expect(stdout).toContain("messages in flight");
  });
});

describe("what is asked wrongly of a cluster", () => {
  it("is refused with what is expected", async () => {
    const rows = [
      ["members", "frob"],
      ["members", "promote"],
      ["members", "list", "n1"],
      ["members", "replace"],
      ["get", "a", "--ca", "package.json"],
      ["cluster", "--data-dir", "/dev/null/x"],
    ];
    expect(await refusalTable([], rows)).toMatchSnapshot();
  });
});

describe("for programs and shells", () => {
  it("lists the scopes as JSON", async () => {
    const { code, stdout } = await quorate(["scopes", "--json"]);
    const listed = JSON.parse(stdout) as readonly { name: string; bounds: { servers: number } }[];
    expect(code).toBe(0);
    expect(listed.find(({ name }) => name === "smoke")?.bounds.servers).toBe(3);
  });

  it.each(["bash", "zsh", "fish"])("completes its subcommands and flags in %s", async (shell) => {
    const { code, stdout } = await quorateProcess(["--completions", shell]);
    expect(code).toBe(0);
    for (const word of ["members", "transfer", "endpoints", "data-dir", "max-states"]) {
      expect(stdout).toContain(word);
    }
  });
});

describe("bad usage", () => {
  it("is refused with its reason", async () => {
    const rows = [
      "chekc",
      "check smoke more",
      "check --servres 3",
      "check --servers three",
      "check --servers -1",
      "check --servers 0",
      "check --servers 7",
      "check --messages unlimited",
      "check --network tcp",
      "check --max-states 0",
      "check --trace",
      "check --from /nowhere/at/all",
      "check --network fifo --progress",
      "check --trace /nowhere/at/all",
      "replay",
      "replay /nowhere/at/all",
    ].map((words) => words.split(" "));
    expect(await refusalTable([], rows)).toMatchSnapshot();
  });

  it("lists the scopes if it names none of them", async () => {
    expect(await refusalOf(["check", "huge"])).toMatch(
      /^quorate.*"huge".*smoke, default, thorough/,
    );
  });

  it("is refused in one line by a Node that is too old", async () => {
    const versions = '{ ...process.versions, node: "24.21.0" }';
    const preload = moduleOf(`Object.defineProperty(process, "versions", { value: ${versions} })`);
    expect(await quorate(["check"], { preload })).toEqual({
      code: 2,
      stdout: "",
      stderr: "quorate needs Node 26 or newer, and this is 24.21.0\n",
    });
  });
});
