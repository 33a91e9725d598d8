/** The drill `wrong-state`. The operator reports any other server that refuses during it. */

import { tagOfMessage } from "../../shell/base/codes.ts";
import { unlessThrows } from "../../shell/base/error-message.ts";
import type { Computer } from "./computer.ts";
import { type FaultContext, skip } from "./faults.ts";
import { commitNote, untilMended } from "./health.ts";
import { isSpare } from "./outages.ts";
import type { Script } from "./stage.ts";

/** Each returns whether the state now differs, or will after the next command. */
const CAUSES: Readonly<Record<string, (fault: FaultContext) => Script<boolean>>> = {
  *"other code"({ target, chance }) {
    yield* target.downFor(chance.pick(["stop", "kill"]), () => {
      target.faults.skews = () => 1;
      return undefined;
    });
    return true;
  },
  *"a made-up value"({ target }) {
    let count = 0;
    target.faults.skews = () => ++count;
    yield 0;
    return true;
  },
  *"a reader"({ target }) {
    if (target.run === null) return false;
    return yield* target.run.ask(
      "read",
      (it) => it.read(),
      (state) => void Object.assign(state, { skew: 1 }),
    );
  },
};

function refuses({ run }: Computer): boolean {
  return tagOfMessage(run?.status?.trouble ?? "") === "wrong-machine";
}

function skewOf({ run }: Computer): number | undefined {
  return run?.process.peek(() => unlessThrows(() => run.server?.stale().skew));
}

export function* skewState(fault: FaultContext): Script {
  const { stage, site, target, lasts, chance } = fault;
  if (!isSpare(fault)) return skip(fault);
  const causes = Object.entries(CAUSES);
  // A reader gets a database as a read-only connection.
  const [cause, begin] = chance.pick(site.program.form === "stored" ? causes.slice(0, -1) : causes);
  site.blame(target, { kind: "state", noticedAt: Number.POSITIVE_INFINITY });
  if (!(yield* begin(fault))) {
    target.mistake = null;
    return skip(fault);
  }
  stage.trace(`the state of ${target.id} goes wrong, through ${cause}`, "wrong states");
  // A reader's change is not in the log, so any rebuild undoes it, even one after a throw.
  const isUndone = (): boolean => cause === "a reader" && skewOf(target) === 0;
  yield* stage.expect(
    () => !refuses(target) && !isUndone() && `${target.id} goes on as if it agreed`,
  );
  yield* commitNote(site);
  if (isUndone() && !target.run?.differs) {
    target.mistake = null;
    return;
  }
  site.blame(target, { kind: "state", noticedAt: stage.now + lasts });
  yield* untilMended(site);
}
