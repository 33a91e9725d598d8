/**
 * Practical Byzantine fault tolerance (Castro and Liskov, OSDI 1999): replicas agree on a request
 * although one of them is Byzantine. They agree on one request, in the views 0 and 1. The primary
 * of view 0 is r0, that of view 1 is r1. With n replicas, n - 1 make a quorum.
 */
import {
  type ByzantineMessage,
  type Protocol,
  type ProtocolBounds,
  type Reaction,
  toAll,
} from "quorate/model-checker";

/** A client request, or the null request, with which a view begins if none was prepared. */
type Request = "x" | "y" | "nothing";

export interface Replica {
  readonly view: 0 | 1;
  readonly phase: "waiting" | "pre-prepared" | "prepared" | "committed";
  /** The request of the pre-prepare in its view. */
  readonly request: Request | null;
  /** The senders of the matching prepares or commits of this phase. */
  readonly votes: Readonly<Record<string, true>>;
  /** The request that it executed. */
  readonly executed: Request | null;
  /** Of the next primary: who wants view 1, each with what it had prepared. */
  readonly changes: Readonly<Record<string, Request | null>>;
}

type Message =
  | {
      readonly kind: "pre-prepare" | "prepare" | "commit";
      readonly view: 0 | 1;
      readonly request: Request;
    }
  | { readonly kind: "view-change"; readonly prepared: Request | null };

type Input = "x" | "y" | "timeout";
type Step = Reaction<Replica, Message>;

/** Rules that can be left out, to see what they are for. */
export interface PbftBugs {
  /** Replicas execute what is prepared, and do not wait for commits. */
  readonly skipsCommits?: boolean;
  /** What a replica claims to have prepared needs no signatures of others. */
  readonly trustsClaims?: boolean;
  /** The primary of view 1 need not show why the view begins as it says. */
  readonly trustsPrimary?: boolean;
}

/** PBFT with so many replicas, of which one may be Byzantine. */
export function pbft(replicas: number, bugs: PbftBugs = {}): Protocol<Replica, Message, Input> {
  const names = Array.from({ length: replicas }, (_, i) => `r${i}`);
  const quorum = replicas - 1;
  const isPrimary = (name: string, view: number): boolean => name === `r${view}`;
  const broadcast = (name: string, message: Message) =>
    toAll(
      names.filter((other) => other !== name),
      message,
    );

  /** Section 4.2: prepared with 2f prepares of backups, committed with 2f + 1 commits. */
  const advance = (name: string, { next, sent = [] }: Step): Step => {
    const { view, phase, request, votes } = next;
    const count = Object.keys(votes).length;
    if (request === null) return { next, sent };
    if (phase === "pre-prepared" && count + (isPrimary(name, view) ? 0 : 1) >= quorum - 1) {
      const executed = bugs.skipsCommits ? (next.executed ?? request) : next.executed;
      const commit = broadcast(name, { kind: "commit", view, request });
      const prepared = { ...next, phase: "prepared", votes: {}, executed } as const;
      return advance(name, { next: prepared, sent: [...sent, ...commit] });
    }
    if (phase === "prepared" && count + 1 >= quorum) {
      const executed = next.executed ?? request;
      return { next: { ...next, phase: "committed", votes: {}, executed }, sent };
    }
    return { next, sent };
  };

  /** The primary proposes a request, or a backup takes it and tells all others that it did. */
  const begin = (name: string, replica: Replica, view: 0 | 1, request: Request): Step => {
    const kind = isPrimary(name, view) ? "pre-prepare" : "prepare";
    const next = { ...replica, view, phase: "pre-prepared", request, votes: {} } as const;
    const sent = broadcast(name, { kind, view, request });
    return advance(name, { next: { ...next, changes: {} }, sent });
  };

  /**
   * Section 4.4: the new primary waits for 2f others, and goes on with what one of them prepared.
   * If they prepared nothing, the view begins with nothing.
   */
  const beginView = (name: string, replica: Replica): Step => {
    const claims = Object.values(replica.changes);
    if (claims.length < quorum) return { next: replica };
    const prepared = claims.filter((claim) => claim !== null && claim !== "nothing").sort();
    return begin(name, replica, 1, prepared.at(-1) ?? "nothing");
  };

  const receive = (name: string, replica: Replica, message: Message, from: string): Step => {
    const { view, phase } = replica;
    const ignored = { next: replica };
    if (message.kind === "view-change") {
      if (!isPrimary(name, 1) || view === 0 || phase !== "waiting") return ignored;
      const changes = { ...replica.changes, [from]: message.prepared };
      return beginView(name, { ...replica, changes });
    }
    if (message.kind === "pre-prepare") {
      const isNew = message.view > view || (message.view === view && phase === "waiting");
      if (!isNew || !isPrimary(from, message.view)) return ignored;
      return begin(name, replica, message.view, message.request);
    }
    const awaited = phase === "pre-prepared" ? "prepare" : phase === "prepared" ? "commit" : null;
    const isVote = message.kind === awaited && !(awaited === "prepare" && isPrimary(from, view));
    if (!isVote || message.view !== view || message.request !== replica.request) return ignored;
    return advance(name, { next: { ...replica, votes: { ...replica.votes, [from]: true } } });
  };

  /**
   * A backup that waits too long asks for the next view, and does not participate in the old one.
   */
  const changeView = (name: string, { phase, request, executed }: Replica): Step => {
    const prepared = phase === "prepared" || phase === "committed" ? request : null;
    const next = { ...start, view: 1, executed } as const;
    if (isPrimary(name, 1)) return beginView(name, { ...next, changes: { [name]: prepared } });
    return { next, sent: toAll(["r1"], { kind: "view-change", prepared }) };
  };

  return {
    processes: Object.fromEntries(names.map((name) => [name, start])),
    inputs(name, { view, phase }) {
      if (view === 1) return [];
      return isPrimary(name, 0) ? (phase === "waiting" ? ["x", "y"] : []) : ["timeout"];
    },
    step(name, replica, event) {
      if (event.kind === "message") return receive(name, replica, event.message, event.from);
      if (event.input === "timeout") return changeView(name, replica);
      return begin(name, replica, 0, event.input);
    },
    restart: (_name, replica) => replica,
    byzantineMessages: (name) => byzantineMessagesOf(name, names, bugs),
    always: {
      "no two replicas execute different requests": {
        over: "pair",
        holds: (one, other) =>
          one.executed === null || other.executed === null || one.executed === other.executed,
      },
    },
    sometimes: {
      "a request is executed in view 0": {
        over: "process",
        holds: ({ view, executed }) => view === 0 && executed !== null,
      },
      "a request of view 0 is executed in view 1": {
        over: "step",
        holds: ({ before, next }) =>
          next.view === 1 && before.executed === null && next.executed === "x",
      },
    },
    symmetry: [names.slice(2)],
  };
}

const start: Replica = {
  view: 0,
  phase: "waiting",
  request: null,
  votes: {},
  executed: null,
  changes: {},
};

const requests = ["x", "y"] as const;

/**
 * Every message that the Byzantine replica can sign in the views 0 and 1, to each other replica.
 */
function byzantineMessagesOf(
  name: string,
  names: readonly string[],
  bugs: PbftBugs,
): readonly ByzantineMessage<Message>[] {
  const others = names.filter((other) => other !== name);
  const votes = ([0, 1] as const).flatMap((view) =>
    // Nobody proposes nothing in view 0.
    (view === 0 ? requests : ([...requests, "nothing"] as const)).flatMap((request): Forgery[] => [
      // What a primary proposes counts as its prepare.
      ...(name === `r${view}` ? [] : [{ message: { kind: "prepare", view, request } } as const]),
      { message: { kind: "commit", view, request } },
    ]),
  );
  return [
    ...votes,
    ...(name === "r0" ? proposals(0) : []),
    ...(name === "r1" ? newViews(names, bugs) : claimsOf(name, names, bugs)),
  ].flatMap(({ to = others, ...forgery }) => to.map((receiver) => ({ ...forgery, to: receiver })));
}

/** A Byzantine message. It goes to all other replicas unless `to` is given. */
type Forgery = Omit<ByzantineMessage<Message>, "to"> & { readonly to?: readonly string[] };
type Quotes = NonNullable<Forgery["quotes"]>;

function proposals(view: 0 | 1): readonly Forgery[] {
  return requests.map((request) => ({ message: { kind: "pre-prepare", view, request } }));
}

/** To the next primary: that it prepared something in view 0, or nothing. */
function claimsOf(
  name: string,
  names: readonly string[],
  { trustsClaims = false }: PbftBugs,
): readonly Forgery[] {
  const to = ["r1"];
  return [
    { to, message: { kind: "view-change", prepared: null } },
    ...requests.flatMap((prepared): readonly Forgery[] => {
      const message = { kind: "view-change", prepared } as const;
      if (trustsClaims) return [{ to, message }];
      return proofs(name, names, prepared).map((quotes) => ({ to, message, quotes }));
    }),
  ];
}

/** The prepared certificates of `name` for `request` in view 0: the primary and n - 2 backups. */
function proofs(name: string, names: readonly string[], request: Request): readonly Quotes[] {
  const proposal = { from: "r0", message: { kind: "pre-prepare", view: 0, request } } as const;
  const prepare = { kind: "prepare", view: 0, request } as const;
  const signers = choices(
    names.slice(1).filter((backup) => backup !== name),
    // The Byzantine replica adds its own signature at any time.
    name === "r0" ? names.length - 2 : names.length - 3,
  );
  return signers.map((all) => [
    ...(name === "r0" ? [] : [proposal]),
    ...all.map((from) => ({ from, message: prepare })),
  ]);
}

/**
 * The new-view messages of r1, the primary of view 1. It must show the claims of n - 2 others, and
 * that its choice follows from them and its own (section 4.4). As r0 is honest then, nobody can
 * prepare both x and y.
 */
function newViews(
  names: readonly string[],
  { trustsPrimary = false }: PbftBugs,
): readonly Forgery[] {
  if (trustsPrimary) return proposals(1);
  const claim = (from: string, prepared: Request | null) =>
    ({ from, message: { kind: "view-change", prepared } }) as const;
  const others = names.filter((name) => name !== "r1");
  return choices(others, names.length - 2).flatMap((claimants) => [
    {
      message: { kind: "pre-prepare", view: 1, request: "nothing" },
      quotes: claimants.map((from) => claim(from, null)),
    },
    ...requests.flatMap((request) => {
      const message = { kind: "pre-prepare", view: 1, request } as const;
      const claims = claimants.reduce<readonly Quotes[]>(
        (all, from) => all.flatMap((it) => [null, request].map((own) => [...it, claim(from, own)])),
        [[]],
      );
      const [unclaimed = [], ...claimed] = claims;
      const own = proofs("r1", names, request).map((proof) => [...unclaimed, ...proof]);
      return [...claimed, ...own].map((quotes) => ({ message, quotes }));
    }),
  ]);
}

/** Every way to choose `count` of `names`. */
function choices(names: readonly string[], count: number): readonly (readonly string[])[] {
  if (count === 0) return [[]];
  return names.flatMap((first, i) =>
    choices(names.slice(i + 1), count - 1).map((rest) => [first, ...rest]),
  );
}

export const protocol = pbft(4);
export const bounds: ProtocolBounds = { network: "unordered-duplicating", byzantine: ["r0"] };
