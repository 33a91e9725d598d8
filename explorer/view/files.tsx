/** Opens runs from files, and saves the one that is shown. */

import { decodeText } from "../../lib/text/decode.ts";
import {
  runOf,
  scriptTextOf,
  svgTextOf,
  traceTextOf,
  whyNoScript,
  whyNoTrace,
} from "../model/files.ts";
import { notice } from "../model/history.ts";
import { at, run, show } from "../model/store.ts";

async function read(file: File | undefined): Promise<void> {
  if (file === undefined) return;
  try {
    const opened = runOf(decodeText(new Uint8Array(await file.arrayBuffer())));
    show({ run: opened, at: opened.frames.length - 1 });
    notice.value = opened.unchecked.join(" ") || null;
  } catch (error) {
    notice.value = `${file.name} cannot be opened: ${(error as Error).message}.`;
  }
}

function save(name: string, text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text]));
  link.download = `${run.value.start}${name}`;
  link.click();
  URL.revokeObjectURL(link.href);
}

const FORMATS = [
  [".trace", "a trace, for quorate replay", traceTextOf, whyNoTrace],
  [".svg", "a picture", svgTextOf, () => null],
  [".txt", "a script, for a test", scriptTextOf, whyNoScript],
] as const;

/** A file that is dropped anywhere on the page is opened. */
export function onDrop(event: DragEvent): void {
  event.preventDefault();
  void read(event.dataTransfer?.files[0]);
}

export function Files() {
  return (
    <details class="dropdown files">
      <summary>File</summary>
      <ul>
        <li>
          <label>
            Open a trace…
            <input
              type="file"
              onChange={({ currentTarget }) => {
                void read(currentTarget.files?.[0]);
                currentTarget.value = "";
                currentTarget.closest("details")?.removeAttribute("open");
              }}
            />
          </label>
        </li>
        {FORMATS.map(([end, label, textOf, whyNot]) => {
          const why = whyNot(run.value);
          return (
            <li key={end}>
              <button
                type="button"
                disabled={at.value === 0 || why !== null}
                title={why ?? ""}
                onClick={({ currentTarget }) => {
                  save(end, textOf(run.value, at.value));
                  currentTarget.closest("details")?.removeAttribute("open");
                }}
              >
                Save {label}
              </button>
            </li>
          );
        })}
      </ul>
    </details>
  );
}
