/** A model of the reports of digests, around the comparison that servers run. */
import { type Protocol, toAll } from "../../../model-checker/index.ts";
import { compareDigests, type DigestList } from "../../../shell/replica/digests.ts";

interface Taken {
  readonly scheme: string;
  readonly digests: DigestList;
}

export interface Voter extends Taken {
  /** What its state is; "right" unless its code is wrong. */
  readonly state: string;
  readonly heard: Readonly<Record<string, Taken>>;
  readonly isStopped: boolean;
  readonly hasAlarm: boolean;
}

/**
 * The last of `voters` has wrong code, and so has the learner. Each may restart once with another
 * `digest`, and may skip a checkpoint. Reports arrive late, again, or never.
 */
export function digests(
  voters: readonly string[],
  learners: readonly string[],
): Protocol<Voter, Taken> {
  const configuration = { voters, outgoingVoters: [], learners };
  const ids = [...voters, ...learners];
  const blank = { scheme: "old", digests: [], heard: {}, isStopped: false, hasAlarm: false };
  const stateOf = (at: number) => (at < voters.length - 1 ? "right" : "wrong");
  const last = learners.length > 0 ? 1 : 2;
  const compared = (id: string, self: Voter): Voter => {
    const { decided, differing } = compareDigests(
      id,
      self,
      Object.entries(self.heard).sort(),
      configuration,
    );
    return {
      ...self,
      isStopped: decided ? !decided.agrees : self.isStopped,
      hasAlarm: differing.length > 0,
    };
  };
  return {
    processes: Object.fromEntries(ids.map((id, at) => [id, { ...blank, state: stateOf(at) }])),
    inputs: (id, { scheme, digests }) => [
      ...[1, 2].filter((at) => at <= last && at > (digests.at(-1)?.[0] ?? 0)).map(String),
      ...(scheme === "old" && learners.length === 0 && id !== voters.at(-1) ? ["upgrade"] : []),
    ],
    step(id, self, event) {
      if (event.kind === "message") {
        return {
          next: compared(id, { ...self, heard: { ...self.heard, [event.from]: event.message } }),
        };
      }
      if (event.input === "upgrade") return { next: { ...self, ...blank, scheme: "new" } };
      const { scheme, state } = self;
      const digests = [
        ...self.digests,
        [Number(event.input), `${scheme} ${state} ${event.input}`] as const,
      ];
      const others = ids.filter((it) => it !== id);
      return { next: compared(id, { ...self, digests }), sent: toAll(others, { scheme, digests }) };
    },
    always: {
      "no right replica stops": {
        over: "process",
        holds: (it) => !it.isStopped || it.state !== "right",
      },
      "an alarm has a cause": {
        over: "process",
        holds: ({ hasAlarm, state, scheme, heard }) =>
          !hasAlarm ||
          state !== "right" ||
          Object.values(heard).some(
            (it) => it.scheme === scheme && it.digests[0]?.[1].includes("wrong"),
          ),
      },
    },
    sometimes: {
      "a right replica raises an alarm": {
        over: "process",
        holds: (it) => it.hasAlarm && it.state === "right",
      },
      ...(voters.length > 2 && {
        "a wrong replica stops": { over: "process", holds: (it: Voter) => it.isStopped },
      }),
    },
  };
}
