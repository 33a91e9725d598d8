/** The run of a protocol: its chart of messages, and beside it the words of each step. */
import { computed } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { type Layout, ROW } from "../../model-checker/protocol/chart-drawing.ts";
import { toldSteps } from "../../model-checker/protocol/format-counterexample.ts";
import { chartElements, columnWidth } from "../../model-checker/protocol/protocol-chart.ts";
import { useWidth } from "../view/width.ts";
import { takenIn } from "./run.ts";
import { at, go, run } from "./store.ts";

/** All steps of the run, including later ones. */
export const steps = computed(() => toldSteps(run.value.protocol, takenIn(run.value.frames)));

export function Steps() {
  return steps.value.length === 0 ? null : <ChartWithSteps />;
}

function ChartWithSteps() {
  const box = useRef<HTMLElement>(null);
  const names = Object.keys(run.value.protocol.processes);
  useLayoutEffect(() => {
    const [element, current] = [box.current, box.current?.querySelector("[aria-current]")];
    if (element === null) return;
    // Unlike `scrollIntoView`, this leaves the page where it is on a small screen.
    const top = (current as HTMLElement | null)?.offsetTop ?? 0;
    const [least, most] = [top + 3 * ROW - element.clientHeight, top - 3 * ROW];
    element.scrollTop = Math.max(least, Math.min(most, element.scrollTop));
  }, [at.value, steps.value]);
  // The words of the steps get at least half of the width.
  const gap = Math.min(columnWidth(names), Math.floor(useWidth(box) / 2 / names.length));
  return (
    <section class="run" ref={box} style={`--row:${ROW}px;--gap:${gap}px`}>
      <div class="names" aria-hidden="true">
        {names.map((name) => (
          <b key={name} title={name} class={gap < columnWidth(names) ? "is-tight" : ""}>
            {name}
          </b>
        ))}
      </div>
      <Chart names={names} gap={gap} />
      <StepList />
    </section>
  );
}

function Chart({ names, gap }: { names: readonly string[]; gap: number }) {
  const layout: Layout = {
    width: gap * names.length,
    x: (column) => gap * (column + 0.5),
    y: (step) => (step - 0.5) * ROW,
  };
  const markup = chartElements(names, steps.value.slice(0, at.value), layout).join("");
  return (
    <svg
      width={layout.width}
      height={steps.value.length * ROW}
      role="img"
      aria-label="Chart of messages"
      // It has only shapes, and no text of the user's.
      dangerouslySetInnerHTML={{ __html: markup }}
    />
  );
}

function StepList() {
  const again = run.value.lasso?.again ?? Number.POSITIVE_INFINITY;
  return (
    <ol class="steps" aria-label="Steps">
      {steps.value.map(({ action, changes }, i) => (
        <li
          key={i}
          class={`${i + 1 > at.value ? "is-future" : ""} ${i >= again ? "is-cycle" : ""}`}
        >
          {i === again && <p class="lasso">Then, for ever:</p>}
          <button
            type="button"
            aria-current={i + 1 === at.value ? "step" : undefined}
            onClick={() => go(i + 1)}
          >
            {i + 1}. {action} {changes !== "" && <small>→ {changes}</small>}
          </button>
        </li>
      ))}
      {again === steps.value.length && <li class="lasso">Nothing more has to happen.</li>}
    </ol>
  );
}
