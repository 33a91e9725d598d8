/** For `--import`: ends `quorate serve` once it is ready, and prints what it has loaded. */
import { registerHooks } from "node:module";

const files = [];
registerHooks({
  load(url, context, next) {
    if (url.startsWith("file:")) files.push(url);
    return next(url, context);
  },
});
// A server tells its parent process when it is ready.
process.send = () => {
  const loaded = { files, builtins: process.moduleLoadList };
  process.stdout.write(JSON.stringify(loaded), () => process.exit());
};
