/** The register with a goal that it misses: the network may lose the last write. */
import { protocol as register } from "./register.mjs";

export const protocol = {
  ...register,
  eventually: {
    "has the last version": { over: "process", holds: (version) => version === 2 },
  },
};

export const bounds = { network: "unordered-duplicating" };
