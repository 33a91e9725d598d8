/** The portable server as a host of `simulateHost`. */
import { NotLeader, OutcomeUnknown, Refused, Stopped, startServer } from "../../portable/index.ts";
import type { Letter } from "../../portable/network.ts";
import { decode, encode, type Piece, pieceOf } from "../../portable/texts.ts";
import type {
  HostOperations,
  HostWithOutcomes,
  StrictHostEnvironment,
} from "../../simulator/index.ts";
import { list } from "./cluster.ts";

/** So small that many records and messages have several texts. */
const MAX_BYTES = 1500;

function storeOn({ cachedDisk: disk }: StrictHostEnvironment) {
  const writer = (how: "append" | "write") => (texts: readonly string[]) =>
    new Promise<void>((done, failed) => disk[how]("log", `${texts.join("\n")}\n`, done, failed));
  const load = () => (disk.read("log") ?? "").split("\n").slice(0, -1);
  return { load, append: writer("append"), replace: writer("write") };
}

/** The simulator carries whole messages, so it never loses only a part of one. */
function senderOn(env: StrictHostEnvironment) {
  const begun = new Map<number, Piece[]>();
  return (to: string, text: string) => {
    if (Buffer.byteLength(text) > MAX_BYTES) throw new Error("the link carries no such text");
    const piece = pieceOf(text);
    const pieces = begun.get(piece.checksum) ?? [];
    pieces[piece.position] = piece;
    if (piece.position + 1 < piece.count) return begun.set(piece.checksum, pieces);
    const { message, image } = decode(pieces) as Letter;
    if (image === undefined) return env.send({ ...message, to });
    return new Promise((done) => env.sendSnapshot({ ...message, to }, image, done));
  };
}

export async function startPortable(
  env: StrictHostEnvironment,
): Promise<HostWithOutcomes & HostOperations> {
  const server = await startServer({
    id: env.id,
    cluster: "test",
    create: env.bootstrap.voters,
    machine: list,
    store: storeOn(env),
    send: senderOn(env),
    snapshots: { every: 4 },
    maxTextBytes: MAX_BYTES,
    runtime: env,
  });
  server.failed.then(env.stop);
  // A copy of the state after each event would take most of the time.
  let commands: readonly string[] = [];
  const look = (state: string[]) => {
    commands = state;
  };
  return {
    commands() {
      server.stale(look);
      return commands;
    },
    receive(message, image) {
      const letter = { cluster: "test", hasSessions: false, message, image };
      encode(letter, MAX_BYTES).texts.forEach(server.receive);
    },
    proposeWithOutcome: (command, reply) =>
      server.propose(command).then(
        (value) => reply({ kind: "ok", value }),
        (error) => {
          if (error instanceof OutcomeUnknown) return reply({ kind: "unknown" });
          if ([NotLeader, Refused, Stopped].some((it) => error instanceof it))
            return reply({ kind: "refused" });
          throw new TypeError(`an unexpected error: ${error}`);
        },
      ),
    read: (reply) => server.read().then(reply),
    changeMembers: (voters, learners) => server.changeMembers({ voters, learners }),
    transferLeadership: server.transfer,
  };
}
