/** The cases for `spec/cluster/well-formed.ts`. */
import {
  hearsSoundChanges,
  isWellFormed,
  listsSoundNames,
} from "../../spec/cluster/well-formed.ts";
import { effectRules } from "../../spec/contract/effects.ts";
import { requestRules } from "../../spec/contract/requests.ts";
import { bootstrapped, holds } from "../../spec/contract/storage.ts";
import { valueRules } from "../../spec/contract/values.ts";
import {
  areInRange,
  hasSoundChanges,
  hasSoundNames,
  isSoundDisk,
} from "../../spec/contract/well-formed.ts";
import { by } from "../argument/argument.ts";
import { nameOf, that } from "../argument/formulas.ts";
import {
  ABOVE,
  assumed,
  BEFORE,
  BY_INVARIANT,
  BY_STEP,
  earlier,
  proved,
  RUN,
} from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import type { LinkCase } from "./link.ts";
import { anyEarlierState, anyServer, anyStart, anyStep } from "./premises.ts";
import { anyCore } from "./states.ts";
import { any, anyEvent, sendings } from "./values.ts";

// Both show the disk to be sound before they take the premise that `recover` has returned.
const starts: LinkCase = {
  title: "a first disk is well-formed",
  explore(link) {
    const disk = any(shapes.durable, "disk");
    const members = any(shapes.configuration, "members");
    link.given(that(bootstrapped, members, disk), proved(), assumed("founders"));
    link.given(that(hasSoundNames, members), assumed("settings"));
    link.show(that(isSoundDisk, disk));
    const { n } = anyStart(link, anyCore("g"), disk);
    link.show(that(isWellFormed, n.state), { baseOf: RUN });
  },
};

const restarts: LinkCase = {
  title: "a written disk is well-formed",
  explore(link) {
    const s = anyEarlierState(link, anyCore("g"), "s", link.id);
    const disk = any(shapes.durable, "disk");
    link.given(that(holds, disk, s.state), BY_INVARIANT, assumed("writes"));
    link.given(that(isWellFormed, s.state), BEFORE);
    link.show(that(isSoundDisk, disk), { inParts: "isSoundDisk" });
    const { n } = anyStart(link, s.core, disk);
    link.show(that(isWellFormed, n.state));
  },
};

const steps: LinkCase = {
  title: "what a step stores and sends is well-formed",
  explore(link) {
    const s = anyServer(link);
    link.given(that(areInRange, link.id, link.config), assumed("settings"));
    link.given(that(isWellFormed, s.state), BEFORE);
    link.given(link.show(that(listsSoundNames, s.state)), ABOVE);
    const event = anyEvent();
    const wasSent = earlier(nameOf(hasSoundChanges));
    link.given(that(hearsSoundChanges, event), wasSent, assumed("messages"));
    const { n, step } = anyStep(link, s, event, shapes.role);
    link.given(that(requestRules, step), BY_STEP);
    link.given(that(valueRules, step), BY_STEP);
    link.given(link.show(that(isWellFormed, n.state)), ABOVE);
    for (const [kind, effect] of sendings()) {
      link.show(that(hasSoundChanges, effect.raw("message")), {
        from: [by(that(effectRules, step, effect), BY_STEP)],
        inParts: `sends a sound ${kind}`,
      });
    }
  },
};

export const WELL_FORMED_CASES: readonly LinkCase[] = [starts, restarts, steps];
