/** An operator who starts a server on a wrong disk, and puts the right one back if it refuses. */
import { type Configuration, noConfiguration } from "../../kernel/index.ts";
import type { HostContext } from "./context.ts";
import { SimulatedDisk } from "./disk.ts";
import type { HostFault } from "./faults.ts";
import type { HostServer, Volume } from "./server.ts";

/** Milliseconds between two looks at a server, and after which the operator tries another way. */
const LOOKS_EVERY = 50;
const PATIENCE = 5000;

function emptyVolume(bootstrap: Configuration): Volume {
  return { disk: new SimulatedDisk(), obligations: null, bootstrap };
}

export class Operator {
  readonly #context: HostContext;
  readonly #servers: readonly HostServer[];
  /** One slip at a time, because no host survives the loss of most disks. */
  #isBusy = false;

  constructor(context: HostContext, servers: readonly HostServer[]) {
    this.#context = context;
    this.#servers = servers;
  }

  slip(fault: HostFault, server: HostServer): void {
    const { kind, pick, lasts } = fault;
    const { events, count, trace } = this.#context;
    const others = this.#servers.filter((it) => it !== server);
    const other = others[(pick >> 3) % others.length];
    if (this.#isBusy || (kind !== "cut-file" && other === undefined)) return;
    const own = server.volume;
    // A cut during a write cannot be told from that write.
    if (kind === "cut-file" && !(server.host && own.disk.isIdle)) return;
    this.#isBusy = true;
    count(kind);
    trace(`${kind} of ${server.id}${kind === "swapped-disk" ? ` and ${other?.id}` : ""}`);
    if (kind === "wiped-disk") {
      // In half of the wipes, the server is told to join under its old name.
      this.#mount(server, emptyVolume((pick >> 4) % 2 ? noConfiguration : own.bootstrap), true);
      events.after(lasts, () => this.#afterWipe(server, own, events.now));
      return;
    }
    const right = new Map([[server, own]]);
    if (kind === "swapped-disk" && other) {
      right.set(other, other.volume);
      this.#mount(server, { ...own, disk: other.volume.disk.copyWithCache() }, true);
      this.#mount(other, { ...other.volume, disk: own.disk.copyWithCache() }, true);
    } else this.#mount(server, { ...own, disk: own.disk.cutShort(pick / 1000) }, true);
    events.after(lasts, () => this.#afterDamage(right));
  }

  #mount(server: HostServer, volume: Volume, mayRefuse: boolean): void {
    server.crash(true);
    server.volume = volume;
    server.suspicion = mayRefuse ? "may-refuse" : "none";
    if (!this.#context.injector.find("crash", server.id)) server.start();
  }

  #putBack(server: HostServer, volume: Volume, mayRefuse: boolean): void {
    this.#context.trace(`${server.id} gets its other disk`);
    this.#mount(server, volume, mayRefuse);
  }

  /** A server that runs on its wrong disk has recovered all that it had, or broken a rule. */
  #afterDamage(right: Map<HostServer, Volume>): void {
    for (const [server, volume] of right) {
      if (server.suspicion === "has-refused") this.#putBack(server, volume, false);
      else if (server.host === null) continue;
      server.suspicion = "none";
      right.delete(server);
    }
    if (right.size === 0) this.#isBusy = false;
    else this.#context.events.after(LOOKS_EVERY, () => this.#afterDamage(right));
  }

  /** The cluster may have accepted either disk: the empty one, if nobody knew the other. */
  #afterWipe(server: HostServer, aside: Volume, since: number): void {
    const { events, committed, count, trace } = this.#context;
    if (server.suspicion !== "has-refused" && server.applied >= Math.max(1, committed.length)) {
      for (const it of this.#servers) it.suspicion = "none";
      this.#isBusy = false;
      return;
    }
    const next = (volume: Volume, from: number): void =>
      events.after(LOOKS_EVERY, () => this.#afterWipe(server, volume, from));
    const isOverdue = events.now >= since + PATIENCE;
    if (isOverdue && !this.#servers.some((it) => it.hasHadTerm)) {
      count("foundings begun anew");
      trace("all servers get empty disks, because none has had a term");
      const { bootstrap } = this.#context;
      const anew = ({ id }: HostServer): Volume =>
        emptyVolume(bootstrap.voters.includes(id) ? bootstrap : noConfiguration);
      for (const it of this.#servers) this.#mount(it, anew(it), true);
      next(anew(server), events.now);
    } else if (isOverdue || server.suspicion === "has-refused") {
      const { volume } = server;
      this.#putBack(server, aside, true);
      next(volume, events.now);
    } else next(aside, since);
  }
}
