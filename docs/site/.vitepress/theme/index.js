import { withBase } from "vitepress";
import theme from "vitepress/theme-without-fonts";
import "./style.css";

export default {
  extends: theme,
  enhanceApp({ router }) {
    if (import.meta.env.SSR) return;
    // The start page is the explorer, which the generator did not make: the browser must load it.
    const { href: start } = new URL(withBase("/"), location.href);
    router.onBeforeRouteChange = (to) => {
      const { href } = new URL(to, location.href);
      if (href !== start) return true;
      location.href = start;
      return false;
    };
  },
};
