/** The duties of a program around `host/`, for safety. */
import {
  type Duty,
  edit,
  FULL_REPLAY,
  known,
  neither,
  PORTABLE_REPLAY,
  SIMULATED_PORTABLE,
} from "./duty.ts";

const [CORE, APPLIER] = ["shell/driver/core.ts", "shell/driver/applier.ts"];
const MAKE_SERVER = "shell/server/make-server.ts";
const [LOOP, STORED_LOG] = ["portable/loop.ts", "portable/stored-log.ts"];
const NO_LEASES = "It has no leases.";

export const HOST_DUTIES: readonly Duty[] = [
  {
    of: "names",
    quotes: ["runs in one process at a time"],
    full: [
      edit(
        "takes no lock on its directory",
        ["shell/storage/database.ts", "flock(directory) ?? inUse(path)", "() => {}"],
        ["shell/storage/lock.ci.test.ts", "stays locked after a copy"],
      ),
    ],
    portable: [
      edit(
        "takes no lock in its file store",
        [
          "portable/node/file-store.ts",
          "lockDirectory(folder);",
          "{ assertHeld() {}, release() {} };",
        ],
        ["portable/node/file-store.test.ts", "one owner"],
      ),
    ],
  },
  {
    of: "founders",
    quotes: ["The founding voters are those", "At its very first start"],
    full: [
      edit(
        "starts a joining server as the only voter",
        ["shell/api/options.ts", "join ? [] :", "join ? [id] :"],
        ["shell/api/advice.ci.test.ts", "nobody has added"],
      ),
    ],
    portable: [
      edit(
        "starts a joining server as the only voter",
        [STORED_LOG, "voters: [...voters].sort()", "voters: [...new Set([...voters, id])].sort()"],
        ["portable/members.test.ts"],
      ),
    ],
  },
  {
    of: "loop",
    quotes: ["passes each input to `stepHost`", "gets the state that the previous call"],
    full: [
      edit(
        "forgets what `serve-reads` has returned",
        [
          CORE,
          "this.#core = result.host;",
          'if (input.kind !== "serve-reads") this.#core = result.host;',
        ],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "forgets what `serve-reads` has returned",
        [LOOP, "this.host = host;", 'if (input.kind !== "serve-reads") this.host = host;'],
        PORTABLE_REPLAY,
      ),
    ],
  },
  {
    of: "loop",
    quotes: ["The setting `run` names one start"],
    full: [
      edit(
        "has the same `run` at each start",
        [MAKE_SERVER, 'randomBytes(9).toString("base64url")', '"run"'],
        FULL_REPLAY,
      ),
    ],
    portable: [
      known(
        "has the same `run` at each start",
        "the run is the same at each start",
        SIMULATED_PORTABLE,
      ),
      edit(
        "draws no `run` in the real runtime",
        ["portable/settings.ts", "crypto.getRandomValues(new Uint8Array(16)).join()", '"run"'],
        ["portable/requests.test.ts", "other names"],
      ),
    ],
  },
  {
    of: "loop",
    quotes: ["changes no value that host/ has taken"],
    full: [
      edit(
        "gives a program the kernel's own list of voters",
        ["shell/server/plain-server.ts", "withNames(it.configuration)", "it.configuration"],
        ["shell/api/isolation.ci.test.ts"],
      ),
    ],
    portable: [
      edit(
        "gives a program the kernel's own list of voters",
        ["portable/server.ts", "structuredClone(configurationOf(state))", "configurationOf(state)"],
        ["portable/duties.test.ts", "edit the members"],
      ),
    ],
  },
  {
    of: "disk",
    quotes: ["is durable before the program reports it"],
    full: [
      edit(
        "reports a write without an fsync",
        [
          "shell/storage/segment-log.ts",
          "return syncData(this.#open.file);",
          "return Promise.resolve();",
        ],
        ["shell/storage/store.test.ts", "only after its fsync"],
      ),
    ],
    portable: [
      known("does not wait for its store", "an append is not awaited", SIMULATED_PORTABLE),
      edit(
        "makes no fsync in its file store",
        ["portable/node/file-store.ts", "await datasync(fd);", ""],
        ["portable/disk/stores.ci.test.ts", "fileStore"],
      ),
      edit(
        "rewrites a long log in two writes",
        [
          STORED_LOG,
          "await this.#store.replace(records.flat());",
          "await this.#store.replace(records[0] ?? []);\n    for (const it of records.slice(1)) await this.#store.append(it);",
        ],
        ["portable/duties.test.ts", "is one write"],
      ),
    ],
  },
  {
    of: "disk",
    quotes: ["gets the result of all durable writes"],
    full: [
      known("stores a vote only with a new term", "vote-only-with-new-term", [
        "shell/storage/conformance.ci.test.ts",
        "SQLite",
      ]),
    ],
    portable: [
      known("stores no vote without entries", "a record without entries is not stored", [
        "portable/duties.test.ts",
        "durableAfter",
      ]),
      edit(
        "takes a store that cannot be read for an empty one",
        [
          STORED_LOG,
          "await this.#store.load()",
          "await Promise.resolve(this.#store.load()).catch(() => [])",
        ],
        ["portable/duties.test.ts", "cannot be read"],
      ),
      edit(
        "lets an empty store vote under a used name",
        ["portable/roster.ts", "one !== other;", "false;"],
        ["portable/kit.ci.test.ts", "wiped"],
      ),
      edit(
        "starts on a log that was cut short",
        ["portable/node/mark.ts", "texts.length >= Number(count)", "true"],
        ["portable/node/file-store.test.ts", "has lost a part"],
      ),
    ],
  },
  {
    of: "disk",
    quotes: ["may leave out only founding voters", "does not count as the server's first"],
    full: [
      edit(
        "drops its founding voters at each start",
        [
          "shell/identity/void-configuration.ts",
          "isAdded || isRefuted ?",
          "isAdded || durable.currentTerm > 0 ?",
        ],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "prefers `create` to the voters that it has stored",
        [
          STORED_LOG,
          "const durable = afterAll(head.durable, writes);",
          "const { configuration } = created(id, create ?? []).snapshot;\n    const snapshot = create ? { ...head.durable.snapshot, configuration } : head.durable.snapshot;\n    const durable = afterAll({ ...head.durable, snapshot }, writes);",
        ],
        ["portable/stores.test.ts", "count more than `create`"],
      ),
    ],
  },
  {
    of: "messages",
    quotes: ["was sent by a server of this cluster"],
    full: [
      edit(
        "accepts a peer of another cluster",
        ["shell/transport/inbound.ts", "hello.cluster !== cluster", "hello.cluster === undefined"],
        ["shell/transport/hostile.test.ts", "is not delivered"],
      ),
    ],
    portable: [
      edit(
        "accepts a message of another cluster",
        ["portable/network.ts", "letter.cluster !== cluster", "letter.cluster === undefined"],
        ["portable/links.ci.test.ts", "a message is refused"],
      ),
      edit(
        "accepts a message of another cluster with the same name",
        ["portable/roster.ts", "= differ(roster.origin, stamp.origin)", "= false"],
        ["portable/roster/refusals.test.ts", "of the same name"],
      ),
      edit(
        "ignores the checksum of a message",
        ["portable/texts.ts", "it.checksum === checksum && ", ""],
        ["portable/links.ci.test.ts", "meant for others"],
      ),
    ],
  },
  {
    of: "actions",
    quotes: ["sends only the messages that host/ hands out"],
    full: [
      edit(
        "sends a message as soon as the kernel has made it",
        [
          "shell/driver/driver.ts",
          "    for (const effect of effects) {\n",
          '    for (const effect of effects) {\n      if (effect.kind === "send") this.parts.send(effect.message);\n',
        ],
        ["spec/induction/servers.ci.test.ts", "runs of the full server"],
      ),
    ],
    portable: [
      edit(
        "sends a message as soon as the kernel has made it",
        [
          LOOP,
          "const { host, answers, actions } = core.stepHost(\n      this.#settings.host,\n      this.host,\n      input,\n      this.#clock(),\n    );",
          'const { host, answers, actions, steps } = core.stepHost(this.#settings.host, this.host, input, this.#clock());\n    for (const it of steps.flatMap((step) => step.effects))\n      if (it.kind === "send") this.network.send(it.message);',
        ],
        SIMULATED_PORTABLE,
      ),
    ],
  },
  {
    of: "actions",
    quotes: ["restores its state machine from the stored snapshot"],
    full: [
      edit(
        "starts from `initial`, although it has a snapshot",
        [
          "shell/driver/parts.ts",
          "restored ?? beginningOf(machine, true)",
          "{ ...(restored ?? beginningOf(machine, true)), state: machine.initial }",
        ],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "starts from `initial`, although it has a snapshot",
        [
          "portable/server.ts",
          "replica.install(durable.snapshot.lastIndex, image)",
          "replica.install(durable.snapshot.lastIndex, machine.snapshot(machine.initial))",
        ],
        SIMULATED_PORTABLE,
      ),
    ],
  },
  {
    of: "actions",
    quotes: [
      "and each `install-snapshot`, once and in order",
      "applies each entry once and in order",
    ],
    full: [
      edit(
        "keeps its old state at a leader's snapshot",
        [
          APPLIER,
          "    this.#replaceState(restored);\n",
          "    this.#replaceState({ ...restored, state: this.#at.state });\n",
        ],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "applies the entries of an `apply` backwards",
        [
          LOOP,
          "this.#applier.apply(action.entries)",
          "this.#applier.apply(action.entries.toReversed())",
        ],
        SIMULATED_PORTABLE,
      ),
    ],
  },
  {
    of: "machine",
    quotes: ["The state machine is deterministic", "`apply` is deterministic", "does not throw"],
    ...neither("The state machine is the user's. `simulate` tests it."),
  },
  {
    of: "machine",
    quotes: ["reports as `applied` or `installed` only committed entries"],
    full: [
      edit(
        "reports the response of the entry before",
        [
          APPLIER,
          "term: entry.term, response: outcome }",
          "term: entry.term, response: this.#unanswered.at(-1)?.response ?? outcome }",
        ],
        ["shell/driver/request-batcher.test.ts", "its own response"],
      ),
      edit(
        "reports a later index than it has installed",
        [CORE, 'kind: "installed", lastIndex: index,', 'kind: "installed", lastIndex: index + 1,'],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "reports a later index than it has installed",
        [
          LOOP,
          'kind: "installed", ...action.snapshot }',
          'kind: "installed", ...action.snapshot, lastIndex: action.snapshot.lastIndex + 1 }',
        ],
        PORTABLE_REPLAY,
      ),
    ],
  },
  {
    of: "machine",
    quotes: ["When host/ allows a read"],
    full: [
      edit(
        "answers a read from the state before the last entries",
        [
          APPLIER,
          "    this.#run(leadership);\n    if (hasUpkeep",
          "    const { state } = this.#at;\n    this.#run(leadership);\n    if (!this.#replica.isPaused) this.#host.core.serveReads(this.#replica.state, state);\n    if (hasUpkeep",
        ],
        FULL_REPLAY,
      ),
      edit(
        "lets a read see the next command, which it then undoes",
        [
          APPLIER,
          "if (!replica.isPaused && this.#serveState(true)) return this.#yieldTurn();",
          "if (!replica.isPaused) this.#serveState(true);",
        ],
        ["shell/driver/dirty-reads.test.ts"],
      ),
    ],
    portable: [
      known(
        "serves reads at its commit index",
        "reads are served at the commit index",
        SIMULATED_PORTABLE,
      ),
    ],
  },
  {
    of: "snapshots",
    quotes: ["after exactly the entries up to i", "has the same state as the others"],
    full: [
      known(
        "reads a snapshot while later commands change the state",
        "snapshot-has-later-commands",
        ["shell/machine/in-place.ci.test.ts", "a snapshot has none of them"],
      ),
    ],
    portable: [
      edit(
        "stores a snapshot under the index before its last entry",
        [
          LOOP,
          "      this.#taken = this.#replica.index;\n      this.#images.set(this.#replica.index, image);",
          "      this.#taken = this.#replica.index - 1;\n      this.#images.set(this.#taken, image);",
        ],
        SIMULATED_PORTABLE,
      ),
    ],
  },
  {
    of: "clocks",
    quotes: ["passes a monotonic clock"],
    full: [
      edit(
        "draws a negative part of the election timeout",
        [CORE, "this.#random() * this", "(this.#random() - 0.5) * this"],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "draws a negative part of the election timeout",
        [LOOP, "jitterMs: runtime.random() *", "jitterMs: (runtime.random() - 0.5) *"],
        PORTABLE_REPLAY,
      ),
    ],
  },
  {
    of: "clocks",
    quotes: ["reads the clocks after the input has arrived"],
    full: [
      edit(
        "gives a batch the time of the batch before",
        [
          CORE,
          "    this.#clock = this.#clockAt(now);\n  }",
          '    this.#clock = this.#clockAt(Reflect.get(this, "last") ?? now);\n    Reflect.set(this, "last", now);\n  }',
        ],
        ["shell/driver/lease.test.ts"],
      ),
    ],
    portable: NO_LEASES,
  },
  {
    of: "clocks",
    quotes: ["the monotonic clock never goes back"],
    full: [
      edit(
        "takes the wall clock for the monotonic one",
        ["shell/base/clock.ts", "now: () => performance.now(),", "now: () => Date.now(),"],
        FULL_REPLAY,
      ),
    ],
    portable: NO_LEASES,
  },
  {
    of: "drift",
    quotes: [
      "take any server that has them on",
      "at least one of its two clocks",
      "By default these are",
      "Each reading counts",
    ],
    full: [
      edit(
        "passes no wall clock, so a suspended leader keeps its lease",
        [CORE, "config.leaseReads ? boot.wallClock : undefined", "undefined"],
        ["shell/driver/lease.test.ts", "suspended"],
      ),
    ],
    portable: NO_LEASES,
  },
  {
    of: "events",
    quotes: ["asks for each read with the input `read`"],
    full: [
      edit(
        "also passes the kernel's own event for a read",
        [
          "shell/driver/request-batcher.ts",
          '    this.#host.core.take({ kind: "read",',
          '    this.#host.core.step({ kind: "read", read: "read" });\n    this.#host.core.take({ kind: "read",',
        ],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "also passes the kernel's own event for a read",
        [
          LOOP,
          "      else this.#step(input);",
          '      else this.#step(input);\n      if (input.kind === "read") this.#tell({ kind: "read", read: "read" });',
        ],
        PORTABLE_REPLAY,
      ),
    ],
  },
  {
    of: "numbers",
    quotes: ["These stay below 2^44"],
    full: [
      edit(
        "passes a wall clock in microseconds",
        [
          CORE,
          "return { now, wall: this.#wallClock?.() ?? 0, jitterMs };",
          "return { now, wall: 1000 * (this.#wallClock?.() ?? 0), jitterMs };",
        ],
        FULL_REPLAY,
      ),
    ],
    portable: [
      edit(
        "passes a wall clock in microseconds",
        [LOOP, "wall: 0,", "wall: 1000 * Date.now(),"],
        PORTABLE_REPLAY,
      ),
    ],
  },
  {
    of: "numbers",
    quotes: [
      "A limit may also be",
      "Timeouts are below",
      "fewer than 2^16",
      "fewer than 2^40",
      "For the restore of a backup",
    ],
    ...neither("The user chooses these limits, members and commands, and the date of a restore."),
  },
];
