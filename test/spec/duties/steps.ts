/** The steps that the model checker makes, and what is worth watching in each. */
import type { Event, KernelConfig, ReadName, State } from "../../../kernel/index.ts";
import { scopeNamed } from "../../../model-checker/raft/catalog/scopes.ts";
import { check } from "../../../model-checker/raft/check/check.ts";
import { scopeOptions } from "../../../model-checker/raft/check/scope-options.ts";
import { realKernel } from "../../../model-checker/raft/model/kernel.ts";
import { forwardedBy, roundOf, waitingIn } from "../../../spec/contract/reads.ts";
import { last, latest, messageOf } from "../../../spec/contract/terms.ts";
import { neglectedDuties, unmetFlow } from "../../../spec/progress/duties/evaluate.ts";
import { sceneOf, type Watch } from "../../../spec/progress/terms.ts";

export interface Taken {
  readonly config: KernelConfig;
  readonly s: State;
  readonly event: Event;
}

/** All that a search of this scope gives to a kernel, up to so many states. */
export async function stepsOf(scope: string, maxStates = Infinity): Promise<readonly Taken[]> {
  const taken: Taken[] = [];
  const step: typeof realKernel.step = (config, s, event) => {
    taken.push({ config, s, event });
    return realKernel.step(config, s, event);
  };
  const options = scopeOptions(scopeNamed(scope) as never);
  await check({ ...options, conform: false, maxStates, kernel: { ...realKernel, step } });
  return taken;
}

function readsIn({ config: { id }, s, event }: Taken): readonly ReadName[] {
  const m = messageOf(event);
  const own = [...forwardedBy(s), ...(event.kind === "read" ? [event.read] : [])];
  return [
    ...own.map((read) => ({ origin: id, read })),
    ...(m?.kind === "read-index-request" ? [{ origin: m.from, read: m.read }] : []),
    ...(roundOf(s)?.reads ?? []),
    ...waitingIn(s),
  ];
}

/** Each server as the peer, with all up, all but one or only this one, and each index or read. */
function watchesOf(taken: Taken): readonly Watch[] {
  const { config, s, event } = taken;
  const { voters, outgoingVoters, learners } = latest(s).configuration;
  const sender = messageOf(event)?.from ?? config.id;
  const servers = [...new Set([...voters, ...outgoingVoters, ...learners, sender])];
  const allButOne = servers.map((lost) => servers.filter((it) => it !== lost));
  const ups = [servers, ...allButOne, [config.id]];
  const noRead = { origin: config.id, read: "none" };
  const subjects = [
    ...Array.from({ length: last(s) + 1 }, (_, index) => ({ index, read: noRead })),
    ...readsIn(taken).map((read) => ({ index: 0, read })),
  ];
  return servers.flatMap((peer) =>
    ups.flatMap((up) => subjects.map((it) => ({ peer, up, ...it }))),
  );
}

/** The clauses of progress that are false before or after this step, for some watch. */
export function neglectedIn(
  taken: Taken,
  { step }: Pick<typeof realKernel, "step"> = realKernel,
): readonly string[] {
  const { config, s, event } = taken;
  const { state, effects } = step(config, s, event);
  return watchesOf(taken).flatMap((watch) => {
    const scene = sceneOf(config, s, event, watch);
    return [...unmetFlow(scene), ...neglectedDuties(scene, state, effects)];
  });
}
