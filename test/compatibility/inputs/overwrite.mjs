/** The register with a bug: it takes whatever version arrives last. */
import { protocol as register } from "./register.mjs";

export const protocol = {
  ...register,
  step: (name, version, event) =>
    event.kind === "input" ? register.step(name, version, event) : { next: event.message },
};
