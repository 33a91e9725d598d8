/**
 * A long run of a cluster, which supplies states. Each of its steps is judged. From many of its
 * states a server also takes a few drawn steps on the side, which are judged and then forgotten.
 */
import type { KernelConfig, Message, ServerId } from "../../../../kernel/index.ts";
import type { Kernel } from "../../model/kernel.ts";
import type { Process, ServerEvent, Up } from "../../model/process.ts";
import { Draw } from "./draw.ts";
import type { Setup } from "./host.ts";
import { invalidEvent, localEvent, type Place, readName } from "./local-events.ts";
import { peerMessage } from "./peer-messages.ts";
import { readBurst } from "./read-burst.ts";
import { disksOf, settingsOf } from "./setup.ts";

/** Takes one step of a server and judges it. `isInvalid`: the kernel must refuse the event. */
export type Stepper = (
  config: KernelConfig,
  before: Process,
  event: ServerEvent,
  isInvalid?: boolean,
) => { readonly after: Process; readonly sent: readonly Message[] };

/** A server with the settings of its latest start. */
interface Host {
  process: Process;
  config: KernelConfig;
  /** Its reads so far, also those before a restart. */
  reads: number;
}

/** So many messages are kept to arrive late, or again. */
const REMEMBERED = 200;

export class LongRun {
  readonly names: readonly ServerId[];
  readonly #hosts = new Map<ServerId, Host>();
  readonly #stepper: Stepper;
  readonly #remembered: Message[] = [];
  #inFlight: Message[] = [];
  /** The servers on one side of a partition. */
  #apart: readonly ServerId[] = [];
  #draw: Draw;

  constructor(kernel: Kernel, seed: number, stepperOn: (setup: Setup) => Stepper) {
    this.#draw = new Draw(seed);
    this.#stepper = stepperOn({ kernel, overtakes: this.#draw.oneIn(2) });
    for (const [id, durable] of disksOf(kernel, this.#draw)) {
      const config = settingsOf(id, this.#draw);
      this.#hosts.set(id, { process: { kind: "down", id, durable }, config, reads: 0 });
    }
    this.names = [...this.#hosts.keys()];
    for (const id of this.names) this.#give(id, { kind: "restart" });
  }

  /** One move: a fault, a request or an election, and then some of what follows from it. */
  move(seed: number): void {
    const draw = new Draw(seed);
    this.#draw = draw;
    const leaders = this.names.filter((id) => this.#running(id)?.state.role.kind === "leader");
    const any = draw.of(this.names);
    const asked = leaders.length === 0 || draw.oneIn(4) ? any : draw.of(leaders);
    draw.weighted<unknown>(
      [leaders.length === 0 ? 20 : 1, () => this.#campaign(any)],
      [12, () => this.#request(asked)],
      [3, () => this.#give(asked, { kind: "heartbeat-timeout" })],
      [2, () => this.#deliverLate()],
      [2, () => this.#restart(any)],
      [1, () => this.#give(any, { kind: "crash" })],
      [1, () => this.#lose()],
      [2, () => this.#partition()],
    );
    this.#settle(draw.of([0, 2, 5, 10, 20]) * Math.ceil(this.names.length / 2));
    if (draw.oneIn(30)) this.#readAside(asked);
  }

  #running(id: ServerId): Up | null {
    const process = this.#hosts.get(id)?.process;
    return process?.kind === "up" ? process : null;
  }

  #placeOf(server: Up): Place {
    const host = this.#hosts.get(server.id) as Host;
    const newReadName = (): string => readName(host.reads++);
    return { server, config: host.config, names: this.names, newReadName };
  }

  #give(id: ServerId, event: ServerEvent): void {
    const host = this.#hosts.get(id);
    if (host === undefined || (host.process.kind === "down") !== (event.kind === "restart")) return;
    const { after, sent } = this.#stepper(host.config, host.process, event);
    host.process = after;
    for (const message of sent) {
      const { length } = this.#remembered;
      this.#remembered[length < REMEMBERED ? length : this.#draw.below(length)] = message;
      this.#inFlight.push(message);
    }
    if (after.kind === "up" && this.#draw.oneIn(3)) this.#stepAside(after, host.config);
  }

  /** Steps from `start` that no other server sees, so they need not fit what the others know. */
  #stepAside(start: Up, config: KernelConfig): void {
    const draw = this.#draw;
    let server = start;
    for (let left = draw.of([1, 2, 3, 8]); left > 0; left--) {
      const place = this.#placeOf(server);
      if (draw.oneIn(20)) this.#stepper(config, server, invalidEvent(place, draw), true);
      const event = draw.weighted<ServerEvent>(
        [6, () => ({ kind: "message", message: peerMessage(place, draw) })],
        [3, () => localEvent(place, draw)],
        [server.stream.length > 0 ? 2 : 0, () => ({ kind: "flush" })],
      );
      server = this.#stepper(config, server, event).after as Up;
    }
    if (!draw.oneIn(8)) return;
    const { after: down } = this.#stepper(config, server, { kind: "crash" });
    this.#stepper(settingsOf(server.id, draw), down, { kind: "restart" });
  }

  /** Many reads at a server that knows a leader. They too are forgotten. */
  #readAside(id: ServerId): void {
    const start = this.#running(id);
    if (start === null || start.state.leaderId === null) return;
    const { config } = this.#placeOf(start);
    let server = start;
    for (const event of readBurst(id, () => server.state, this.#draw)) {
      server = this.#stepper(config, server, event).after as Up;
    }
  }

  #campaign(id: ServerId): void {
    for (const other of this.names) {
      if (this.#running(other) === null) this.#restart(other);
      const hearsLeader = this.#running(other)?.state.leaderContact;
      if (hearsLeader) this.#give(other, { kind: "minimum-election-timeout" });
    }
    this.#give(id, { kind: "election-timeout" });
  }

  #request(id: ServerId): void {
    for (let left = this.#draw.of([1, 1, 2, 4]); left > 0; left--) {
      const server = this.#running(id);
      if (server !== null) this.#give(id, localEvent(this.#placeOf(server), this.#draw));
    }
  }

  #deliverLate(): void {
    for (let left = Math.min(4, this.#remembered.length); left > 0; left--) {
      this.#deliver(this.#draw.of(this.#remembered));
    }
  }

  #deliver(message: Message): void {
    this.#give(message.to, { kind: "message", message });
  }

  /** A crash, and a start that may have other settings. */
  #restart(id: ServerId): void {
    this.#give(id, { kind: "crash" });
    const host = this.#hosts.get(id) as Host;
    if (this.#draw.oneIn(2)) host.config = settingsOf(id, this.#draw);
    this.#give(id, { kind: "restart" });
  }

  #lose(): void {
    this.#inFlight = this.#inFlight.filter(() => this.#draw.oneIn(2));
  }

  #partition(): void {
    this.#apart = this.#apart.length > 0 ? [] : this.names.filter(() => this.#draw.oneIn(3));
  }

  /** Completes writes and delivers messages, mostly in order, for at most `steps` steps. */
  #settle(steps: number): void {
    const draw = this.#draw;
    const isLinked = ({ from, to }: Message): boolean =>
      this.#apart.includes(from) === this.#apart.includes(to) && this.#running(to) !== null;
    for (let left = steps; left > 0; left--) {
      // A long queue is lost, as on a real network. Else the run would only work it off.
      this.#inFlight = this.#inFlight.filter(isLinked).slice(-8 * this.names.length);
      const writing = this.names.filter((id) => (this.#running(id)?.stream.length ?? 0) > 0);
      const { length } = this.#inFlight;
      if (writing.length > 0 && (length === 0 || draw.oneIn(2))) {
        this.#give(draw.of(writing), { kind: "flush" });
      } else if (length > 0) {
        const [message] = this.#inFlight.splice(draw.oneIn(6) ? draw.below(length) : 0, 1);
        this.#deliver(message as Message);
      }
    }
  }
}
