/** Liveness of random protocols: the engine against the reference model. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { withOptionalDuplicates } from "../../../model-checker/protocol/fair-network.ts";
import { referenceModel } from "../../../model-checker/protocol/reference-model.ts";
import { checkLiveness } from "../../../model-checker/protocol-check/liveness.ts";
import { encode } from "../../../model-checker/search/canonical.ts";
import { LivelockSearch } from "../../../model-checker/search/livelocks.ts";
import { explore } from "../../../model-checker/search/reference-search.ts";
import { completed } from "../../../model-checker/search/slices.ts";
import { randomProtocol } from "./random-protocol.ts";

/** More takes the reference model too long. */
const MAX_STATES = 1500;

test("`eventually` is decided as in the reference model", async () => {
  const seen = { lasso: 0, fine: 0 };
  await fc.assert(
    fc.property(randomProtocol, fc.nat(2), async ({ protocol, bounds }, mode) => {
      const rule = { over: "process", holds: (it: { mode: number }) => it.mode === mode } as const;
      const asked = { ...protocol, always: { rule }, sometimes: {} } as unknown as AnyProtocol;
      const model = referenceModel(...withOptionalDuplicates(asked, bounds), false, true);
      if (explore({ ...model, violation: () => null }, MAX_STATES).verdict === "limit") return;
      const isLimited = (input: string): boolean => input in (bounds.inputs ?? {});
      const search = new LivelockSearch({
        *steps(visit: (typeof model.initial)[number]) {
          const { packets, processes } = visit.state;
          const heads = packets.filter(({ from, to }, i) => {
            const ahead = packets.slice(0, i).some((it) => it.from === from && it.to === to);
            return to in processes && !(bounds.network === "fifo" && ahead);
          });
          const constraints = new Set([
            ...heads.map((packet) => encode({ kind: "deliver", ...packet })),
            ...Object.entries(processes).flatMap(([name, process]) =>
              (asked.inputs?.(name, process) ?? [])
                .filter((input) => !isLimited(input as string))
                .map((input) => encode({ kind: "input", name, input })),
            ),
          ]);
          const taken = new Set<string>();
          for (const [action, next] of model.steps(visit)) {
            const text = encode(
              action.kind === "duplicate" ? { ...action, kind: "deliver" } : action,
            );
            taken.add(text);
            yield { action: action.kind, constraint: constraints.has(text) ? text : null, next };
          }
          for (const constraint of constraints)
            if (!taken.has(constraint)) yield { action: "", constraint, next: null };
        },
        // Not `violated`: that also reports a step that throws, which says nothing of the goal.
        isReached: ({ state }) =>
          Object.values(state.processes).every((it) => rule.holds(it as never)),
        isRecurrent: true,
        countsAsTaken: (_visit, kind) => kind === "deliver",
        encode: (visit) => model.encode?.(visit) ?? "",
      });
      const isEndless = search.from(model.initial[0] as (typeof model.initial)[number]) !== null;
      seen[isEndless ? "lasso" : "fine"] += 1;
      const together = {
        over: "processes",
        holds: (all: object) => Object.values(all).every(rule.holds),
      };
      const { lasso } = completed(
        checkLiveness({ ...asked, always: {}, eventually: { together } } as never, bounds),
      );
      expect(lasso !== null).toBe(isEndless);
    }),
    { numRuns: 400 },
  );
  expect(seen.lasso).toBeGreaterThan(30);
  expect(seen.fine).toBeGreaterThan(30);
});
