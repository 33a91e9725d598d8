/** Kernels whose logs are safe, but which deceive a client or an operator. */
import type { Change, Patch } from "quorate/testing";

function goesOnAfter(rejection: string): Change {
  return { find: `return ${rejection}`, replace: rejection };
}

interface WrongKernel extends Patch {
  /** A published scope, and the property that fails there first. */
  readonly scope: string;
  readonly breaks: string;
}

export const wrongRequests: readonly WrongKernel[] = [
  {
    name: "compacts-past-the-hosts-snapshot",
    scope: "snapshot-members",
    breaks: "What Is Rejected Is Not Taken",
    find: "const snapshot = snapshotAt(t.state, index);",
    replace: "index = commitIndex; const snapshot = snapshotAt(t.state, index);",
  },
  {
    name: "rejects-a-proposal-and-appends-it",
    scope: "transfer",
    breaks: "No Proposal While Handing Over",
    ...goesOnAfter('reject(t, request, "transferring")'),
  },
  {
    name: "rejects-a-change-and-makes-it",
    scope: "membership-learner",
    breaks: "Every Request Is Taken Or Rejected",
    ...goesOnAfter('reject(t, "propose-configuration", "silent"'),
    also: [goesOnAfter('reject(t, "propose-configuration", "not-caught-up"')],
  },
  {
    name: "change-that-nobody-asked-for",
    scope: "membership-learner",
    breaks: "What Is Rejected Is Not Taken",
    find: "const { voters, learners, force = false } = event;",
    replace: "const { voters: learners, learners: voters, force = false } = event;",
  },
  {
    name: "removed-before-it-is-committed",
    scope: "membership-remove",
    breaks: "A Removed Server Is Told",
    find: "configurationAt(configurations, commitIndex);\n  return index === 0",
    replace: "configurations.at(-1);\n  return index === 0",
  },
];
