/** The end of every header: the share button, the theme toggle, and a notice if there is one. */
import { notice } from "../model/history.ts";
import { Share } from "./share.tsx";
import { ThemeToggle } from "./theme-toggle.tsx";

export function HeaderTools({ address }: { address: (() => string) | null }) {
  return (
    <>
      {address !== null && <Share address={address} />}
      <ThemeToggle />
      {notice.value !== null && (
        <p class="notice" role="alert">
          {notice.value}
        </p>
      )}
    </>
  );
}
