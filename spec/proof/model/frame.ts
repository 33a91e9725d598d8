/** The instances of the old invariant that give the new one, when `id` takes `g` to `h`. */
import type { ServerId } from "../../../kernel/index.ts";
import { Grows, Kept } from "../cluster/predicates.ts";
import { fold, type Model, unfold } from "../tactics.ts";
import { memoryOf } from "./facts.ts";
import {
  Campaigns,
  Candidates,
  Changes,
  Commits,
  Disks,
  Elected,
  knowQueue,
  Lawful,
  Leaders,
  Logs,
  Orderly,
  Origins,
  Prefixes,
  Promises,
  Reach,
  Reigns,
  Requests,
  Sequence,
  Stored,
  Survives,
  Views,
  Votes,
} from "./invariant.ts";

/** What only one action needs. */
interface Hints {
  /** Learns what the guard says of a member of its quorum. */
  readonly member?: (p: ServerId) => void;
  /** Learns why the disk keeps the entry (t, i). */
  readonly disk?: (t: number, i: number) => void;
  /** Learns why a new vote in `u`, for the log (v, k), respects the entry (t, i). */
  readonly vote?: (t: number, i: number, u: number, v: number, k: number) => void;
}

/** Leaders append only entries of their own term, so what they have in `h` they had in `g`. */
export function keptBefore(
  g: Model,
  h: Model,
  t: number,
  i: number,
  inH: number,
  inG: number,
): void {
  if (Survives(h, t, i, inH) && (inG <= inH || (inG === inH + 1 && !g.hasLeader(inG))))
    fold(Survives, g, t, i, inG, (w) => unfold(Survives, h, t, i, inH, w));
}

export function keepOrder(g: Model, h: Model, id: ServerId, { member, disk, vote }: Hints): void {
  const { term, last, lastTerm } = memoryOf(g, id);
  fold(Votes, h, (p, t, a, b) => {
    unfold(Disks, g, p);
    unfold(Votes, g, p, t, a, b);
    unfold(Votes, g, p, t, b, a);
  });
  fold(Requests, h, (c, t, i, u, j, v) => {
    unfold(Requests, g, c, t, i, u, j, v);
    unfold(Requests, g, c, t, j, v, i, u);
  });
  fold(Leaders, h, (t, p) => {
    unfold(Leaders, g, t, p);
    if (member !== undefined) member(p);
  });
  fold(Commits, h, (t, n, p) => {
    unfold(Commits, g, t, n, p);
    if (member !== undefined) member(p);
  });
  fold(Changes, h, (t, j, i) => {
    unfold(Changes, g, t, j, i);
    unfold(Commits, g, t, g.basis(t, j), "");
    unfold(Origins, g, lastTerm, j);
  });
  fold(Logs, h, (t, i) => {
    unfold(Logs, g, t, i);
    unfold(Logs, g, lastTerm, i);
    unfold(Origins, g, lastTerm, i);
  });
  fold(Origins, h, (t, i) => {
    unfold(Origins, g, t, i);
    unfold(Origins, g, lastTerm, i);
  });
  fold(Elected, h, (p, t, i, u) => {
    unfold(Elected, g, p, t, i, u);
    unfold(Stored, g, p, t, i);
    unfold(Leaders, g, u, p);
    unfold(Votes, g, p, u, g.leader(u), p);
    unfold(Candidates, g, p, t, i, id, term, last - 1, lastTerm);
    keptBefore(g, h, t, i, u - 1, g.hasLeader(u) ? u - 1 : u);
    if (member !== undefined) member(p);
  });
  fold(Stored, h, (p, t, i) => {
    unfold(Disks, g, p);
    unfold(Stored, g, p, t, i);
    keptBefore(g, h, t, i, h.termOnDisk(p), g.termOnDisk(p));
    if (disk !== undefined) disk(t, i);
  });
  fold(Candidates, h, (p, t, i, c, u, k, v) => {
    unfold(Candidates, g, p, t, i, c, u, k, v);
    unfold(Stored, g, p, t, i);
    unfold(Votes, g, p, u, c, c);
    unfold(Requests, g, c, u, k, v, k, v);
    keptBefore(g, h, t, i, u, u);
    if (vote !== undefined) vote(t, i, u, v, k);
  });
  fold(Orderly, h);
}

/** The rest of the invariant, and that `id` keeps its views up to `to`. */
export function keepRest(g: Model, h: Model, id: ServerId, to: number): void {
  fold(Grows, g, h);
  fold(Kept, g, h, id, to);
  fold(Disks, h, (p) => unfold(Disks, g, p));
  fold(Promises, h, (p, k) => unfold(Promises, g, p, k));
  fold(Campaigns, h, (p, k) => {
    unfold(Campaigns, g, p, k);
    unfold(Views, g, p, k);
    unfold(Leaders, g, memoryOf(h, p).term, p);
  });
  fold(Reigns, h, (p, n) => {
    unfold(Reigns, g, p, n);
    unfold(Leaders, g, memoryOf(g, p).term, p);
    unfold(Commits, g, memoryOf(g, p).term, n, p);
  });
  fold(Views, h, (p, k) => {
    knowQueue(g, p);
    unfold(Views, g, p, k);
    unfold(Views, g, p, k - 1);
  });
  unfold(Sequence, g);
  fold(Sequence, h);
  fold(Reach, h, (t, u, n) => unfold(Reach, g, t, u, n));
  fold(Prefixes, h, (p, k) => {
    unfold(Views, g, p, k);
    unfold(Prefixes, g, p, k);
    unfold(Prefixes, g, id, g.now(id));
  });
  fold(Lawful, h);
}
