/** Light or dark. The rest of the site stores the choice under the same key. */
import { Icon } from "./icon.tsx";

const STORAGE_KEY = "vitepress-theme-appearance";

function toggle(): void {
  const { style } = document.documentElement;
  const isDark =
    style.colorScheme === ""
      ? matchMedia("(prefers-color-scheme: dark)").matches
      : style.colorScheme === "dark";
  style.colorScheme = isDark ? "light" : "dark";
  try {
    localStorage.setItem(STORAGE_KEY, style.colorScheme);
  } catch {
    // Without local storage the choice lasts as long as the page.
  }
}

export function ThemeToggle() {
  return (
    <button
      type="button"
      class="theme"
      aria-label="Light or dark"
      title="Light or dark"
      onClick={toggle}
    >
      <Icon name="theme" />
    </button>
  );
}
