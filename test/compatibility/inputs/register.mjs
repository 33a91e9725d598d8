/** A register that keeps the highest version that one of two writers sends. */
export const protocol = {
  processes: { a: 0, b: 0, register: 0 },
  symmetry: [["a", "b"]],
  inputs: (name, version) => (name !== "register" && version < 2 ? ["write"] : []),
  step: (_name, version, event) =>
    event.kind === "input"
      ? { next: version + 1, sent: [{ to: "register", message: version + 1 }] }
      : { next: Math.max(version, event.message) },
  always: {
    "never goes back": { over: "step", holds: ({ before, next }) => before <= next },
  },
};
