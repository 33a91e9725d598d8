/** The red box at the top of the sidebar. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect } from "preact/hooks";

/** The sidebar scrolls to the box when it appears, so give each violation its own `key`. */
export function ViolationBox({ children }: { children: ComponentChildren }) {
  useLayoutEffect(() => {
    document.querySelector(".sidebar")?.scrollTo({ top: 0 });
  }, []);
  return (
    <section class="violation" role="alert">
      {children}
    </section>
  );
}
