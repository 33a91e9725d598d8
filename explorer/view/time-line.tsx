/** The time line: leaders, violations, and the current frame. */
import { play } from "../model/autopilot.ts";
import { type Frame, newlyBroken } from "../model/run.ts";
import { at, go, isPlaying, run } from "../model/store.ts";
import { styleOf } from "./colour.ts";
import { PlaybackControls } from "./playback-controls.tsx";

export function TimeLine() {
  const { frames } = run.value;
  const last = frames.length - 1;
  return (
    <PlaybackControls
      at={at.value}
      last={last}
      go={go}
      isPlaying={isPlaying.value}
      play={play}
      playTitle={at.value < last ? "Play what follows" : "Let timers and messages run"}
    >
      {spansOf(frames).map(({ from, length, style }) => (
        <i key={from} style={`${style};flex:${length}`} />
      ))}
    </PlaybackControls>
  );
}

interface Span {
  readonly from: number;
  readonly length: number;
  readonly style: string;
}

/** Spans with one leader, in the colour of its term, and violations in red. */
function spansOf(frames: readonly Frame[]): readonly Span[] {
  const spans: Span[] = [];
  frames.forEach((frame, from) => {
    const isViolation = newlyBroken(frame, frames[from - 1]).length > 0;
    const style = isViolation ? "--t:var(--bad)" : leaderStyle(frame);
    const last = spans.at(-1);
    if (last?.style === style) spans[spans.length - 1] = { ...last, length: last.length + 1 };
    else spans.push({ from, length: 1, style });
  });
  return spans;
}

function leaderStyle({ outcome }: Frame): string {
  const leaders = outcome.world.processes.map(styleOf).filter(({ role }) => role === "leader");
  return leaders.sort((a, b) => b.term - a.term)[0]?.style ?? "";
}
