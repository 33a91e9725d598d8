import { expect, it } from "vitest";
import { wouldInstall } from "../../../shell/snapshots/would-install.ts";
import {
  candidateOf,
  cluster,
  entries,
  leaderOf,
  message,
  receive,
  server,
} from "../../kernel/build.ts";

const NUMBERS = [0, 1, 2, 3, 4];

function states() {
  const log = entries([1, 1, 2]);
  const followers = [0, 1, 3].flatMap((commitIndex) =>
    [null, "n2", "n3"].map((leaderId) => server({ log, currentTerm: 2, commitIndex, leaderId })),
  );
  const snapshot = { lastIndex: 2, lastTerm: 1, configuration: cluster(3) };
  const compacted = server({ snapshot, log: entries([2], 3), currentTerm: 2 });
  const situation = { log, currentTerm: 2 };
  return [server(), ...followers, compacted, candidateOf(3, situation), leaderOf(3, situation)];
}

function requests() {
  const snapshots = NUMBERS.flatMap((lastIndex) =>
    NUMBERS.map((lastTerm) => ({ lastIndex, lastTerm, configuration: cluster(3) })),
  );
  const envelopes = NUMBERS.flatMap((term) => [
    { term, from: "n2", to: "n1" },
    { term, from: "n1", to: "n1" },
    { term, from: "n2", to: "n3" },
  ]);
  return envelopes.flatMap((envelope) =>
    snapshots.map((snapshot) => message("install-snapshot-request", { ...envelope, snapshot })),
  );
}

it("agrees with the kernel on every small state and snapshot", () => {
  const answers = states().flatMap((state) =>
    requests().map((request) => ({
      request,
      predicted: wouldInstall("n1", state, request),
      installs: receive(state, request).effects.some(({ kind }) => kind === "install-snapshot"),
    })),
  );
  expect(answers.filter(({ predicted, installs }) => predicted !== installs)).toEqual([]);
  expect(new Set(answers.map(({ installs }) => installs))).toEqual(new Set([true, false]));
});
