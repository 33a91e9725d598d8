/** Mistakes of a follower that gets a snapshot. Each shows only with one kind of log. */
import type { Patch } from "quorate/testing";

const INSTALLS = "if (index > commitIndex && !isKnown) {";
const HAS_TAIL = "isKnown && lastIndex(log) > index";
const HAS_OLD_TAIL = `${HAS_TAIL} && termAt(log, index + 1) < message.term`;
const HAS_CHANGE_IN_TAIL = "latestConfiguration(t.state).index > index";

function installsIf(name: string, condition: string): Patch {
  const replace = `if ((index > commitIndex && !isKnown) || (${condition})) {`;
  return { name, find: INSTALLS, replace };
}

function keepsLogIf(name: string, condition: string): Patch {
  const replace = `if (index > commitIndex && !isKnown && !(${condition})) {`;
  return { name, find: INSTALLS, replace };
}

function commitsTailIf(name: string, condition: string): Patch {
  const replace = `} else { commitUpTo(t, ${condition} ? lastIndex(log) : index);`;
  return { name, find: "} else {\n    commitUpTo(t, index);", replace };
}

function acknowledgesTailIf(name: string, condition: string): Patch {
  const find = "Math.max(index, t.state.commitIndex)";
  return { name, find, replace: `${condition} ? lastIndex(log) : ${find}` };
}

export const snapshotBugs: readonly Patch[] = [
  acknowledgesTailIf("acknowledges-tail", HAS_TAIL),
  acknowledgesTailIf("acknowledges-tail-of-earlier-term", HAS_OLD_TAIL),
  commitsTailIf("commits-tail", `${HAS_TAIL} && index > commitIndex`),
  commitsTailIf("commits-tail-of-earlier-term", HAS_OLD_TAIL),
  commitsTailIf("old-snapshot-commits-tail", "index < commitIndex"),
  installsIf("drops-tail", `${HAS_TAIL} && index > commitIndex`),
  installsIf("drops-change-in-tail", `${HAS_CHANGE_IN_TAIL} && index > commitIndex`),
  installsIf("installs-at-commit", `${HAS_TAIL} && index === commitIndex`),
  installsIf("installs-below-commit", "isKnown && index < commitIndex"),
  installsIf("installs-below-base", "index < baseIndex(log)"),
  installsIf("installs-at-known-end", "index > commitIndex && index === lastIndex(log)"),
  keepsLogIf("trusts-longer-log", "index < lastIndex(log)"),
  keepsLogIf("trusts-log-of-same-length", "index === lastIndex(log)"),
  {
    name: "keeps-stale-change",
    find: "configurations: configurationsOfSnapshot(snapshot),",
    replace: `configurations: configurationsOfSnapshot(snapshot).concat(
      t.state.configurations.filter((it) => it.index > index)),`,
  },
];
