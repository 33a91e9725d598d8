/** Each edit removes what `spec/statement/README.md` says makes a departure safe. */
import { type Duty, edit } from "./duty.ts";

const APPLIER = "shell/driver/applier.ts";
const portable = "It does not depart from the statements.";

export const DEPARTURES: readonly Duty[] = [
  {
    of: "departures",
    quotes: ["A stored state machine may be ahead"],
    full: [
      edit(
        "does not skip the entries that its machine has",
        [APPLIER, "(this.#host.disk || this.#installing) && entry", "this.#installing && entry"],
        ["compatibility/embedded.ci.test.ts", "2c3851c.*ahead"],
      ),
      edit(
        "takes an image for the state at its snapshot's index",
        ["shell/stored-machine/stored-replica.ts", "source?.image.ahead ?? { index", "{ index"],
        ["compatibility/embedded.ci.test.ts", "2c3851c.*ahead"],
      ),
    ],
    portable,
  },
  {
    of: "departures",
    quotes: ["one write early"],
    full: [
      edit(
        "serves reads before the log is written",
        [
          APPLIER,
          "    if (this.#installing !== null) return;\n    if (!this.#isYielding)",
          '    if (this.diskWait === "install") return;\n    if (!this.#isYielding)',
        ],
        ["shell/driver/requests.test.ts", "answers no read"],
      ),
    ],
    portable,
  },
  {
    of: "departures",
    quotes: ["A second empty directory"],
    full: [
      edit(
        "acknowledges entries before it shows its directory",
        [
          "shell/identity/admission-controller.ts",
          "has acknowledged.\n    this.#watcher();",
          "has acknowledged.",
        ],
        ["shell/identity/two-directories.ci.test.ts", "a second directory"],
      ),
      edit(
        "promotes a learner whose id is not bound",
        [
          "shell/identity/identity-proposer.ts",
          'if (state.role.kind !== "leader") return false;',
          "if (voters.length > 0) return false;",
        ],
        ["shell/identity/two-directories.ci.test.ts", "is not promoted"],
      ),
    ],
    portable,
  },
  {
    of: "departures",
    quotes: ["corrects stored voters"],
    full: [
      edit(
        "starts its kernel with the void voters",
        [
          "shell/identity/admission-controller.ts",
          "return withoutVoidConfiguration(stored, identity);",
          "return stored;",
        ],
        ["shell/identity/embedded.test.ts", "does not campaign with its own members"],
      ),
      edit(
        "takes the new voters of a joint configuration for those before it",
        [
          "shell/identity/void-configuration.ts",
          "outgoingVoters.length > 0 ? outgoingVoters : voters",
          "voters",
        ],
        ["shell/identity/void-configuration.test.ts"],
      ),
    ],
    portable,
  },
  {
    of: "departures",
    quotes: ["runs a provisional kernel first"],
    full: ["receive", "campaign", "persist"].map((activity) => {
      const all = ["receive", "send", "persist", "campaign", "ready"];
      const forbids = (some: string[]) => `blank: { forbids: ["${some.join('", "')}"] }`;
      const without = forbids(all.filter((it) => it !== activity));
      return edit(
        `lets that kernel ${activity}`,
        ["shell/participation/reasons.ts", forbids(all), without],
        ["shell/driver/gates.test.ts", "a blank server"],
      );
    }),
    portable,
  },
];
