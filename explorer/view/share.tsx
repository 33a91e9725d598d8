/** Copies a link to the current frame, or the command that opens it. */
import { signal } from "@preact/signals";
import { Icon } from "./icon.tsx";

const COPIED_FOR = 1500;
const copied = signal(false);

/** Others cannot reach a page that `quorate explore` serves. Only the site has an install line. */
function isLocal(): boolean {
  const isOnSite = document.querySelector(".install") !== null;
  return !isOnSite && ["", "localhost", "127.0.0.1"].includes(location.hostname);
}

async function share(address: string): Promise<void> {
  const [page = ""] = location.href.split("#");
  const text = isLocal() ? `npx quorate explore '${address}'` : `${page}#${address}`;
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // Without clipboard access, the user copies the text.
    prompt("Copy this. Others will see the same:", text);
    return;
  }
  copied.value = true;
  setTimeout(() => {
    copied.value = false;
  }, COPIED_FOR);
}

export function Share({ address }: { address: () => string }) {
  const label = `Copy ${isLocal() ? "command" : "link"}`;
  return (
    <button
      type="button"
      class="share"
      aria-label={label}
      title="Others will see the same"
      onClick={() => share(address())}
    >
      <Icon name="share" /> <span>{copied.value ? "Copied" : label}</span>
    </button>
  );
}
