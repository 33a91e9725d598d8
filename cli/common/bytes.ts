/** Sizes for people. */
import prettyBytes from "pretty-bytes";

/** A number of bytes, in the unit that suits it: `812 B`, `4.13 MiB`. */
export function bytesText(bytes: number): string {
  return prettyBytes(bytes, { binary: true });
}
