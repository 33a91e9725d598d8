/** Back, play, a slider, next. */
import type { ComponentChildren } from "preact";
import { Icon } from "./icon.tsx";

interface Props {
  readonly at: number;
  readonly last: number;
  readonly go: (position: number) => void;
  readonly isPlaying: boolean;
  readonly play: () => void;
  readonly playTitle?: string;
  /** Drawn behind the slider. */
  readonly children?: ComponentChildren;
}

export function PlaybackControls({
  at,
  last,
  go,
  isPlaying,
  play,
  playTitle = "Play",
  children,
}: Props) {
  return (
    <footer>
      <button type="button" disabled={at === 0} aria-label="Back" onClick={() => go(at - 1)}>
        <Icon name="back" />
      </button>
      <button
        type="button"
        aria-label={isPlaying ? "Pause" : "Play"}
        title={playTitle}
        onClick={play}
      >
        <Icon name={isPlaying ? "pause" : "play"} />
      </button>
      <div class="track">
        <div class="leaders">{children}</div>
        <input
          type="range"
          min="0"
          max={last}
          value={at}
          aria-label="Time"
          onInput={(event) => go(Number(event.currentTarget.value))}
        />
      </div>
      <output>
        {at}
        <small> / {last}</small>
      </output>
      <button type="button" class="next" disabled={at === last} onClick={() => go(at + 1)}>
        Next <Icon name="next" />
      </button>
    </footer>
  );
}
