/** A machine whose commands set, delete or spoil documents of 1,000 characters, or make blanks. */
export const documents = {
  initial: {} as Record<string, unknown>,
  apply(state: Record<string, unknown>, command: string) {
    const [verb, name = "", text] = command.split(" ");
    if (verb === "delete") delete state[name];
    else if (verb === "blank") state[name] = "x".repeat(20_000);
    else state[name] = verb === "spoil" ? /no snapshot keeps this/ : text;
    return { state, response: null };
  },
};

export const put = (name: unknown) => `put ${name} ${"x".repeat(1000)}`;
export const LIMIT = 50_000;
export const room = {
  maxStateBytes: LIMIT,
  acceptWhenFull: (command: string) => command.startsWith("delete"),
};
export const FULL = /is full: .* the limit of 0.05 MB \(`maxStateBytes`\).*`acceptWhenFull`/;
export const times = <A>(count: number, make: (at: number) => A) =>
  Array.from({ length: count }, (_, at) => make(at));
export const sizeOf = (state: object) => Object.keys(state).length;
