/** A scenario from a seed: random trouble, and then the slowest punctual host. */
import type { KernelConfig } from "../../../kernel/index.ts";
import { Chance } from "../../../lib/tables/chance.ts";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { leads } from "../../../spec/statement/log-words.ts";
import { LONGEST_TIMEOUT, SHORTEST_TIMEOUT } from "../../../spec/statement/progress/rounds.ts";
import { END_OF_CONTACT, type Scenario, TIMEOUT } from "./scenario.ts";
import type { SlowHost } from "./slow-host.ts";

const CLUSTERS = [
  { voters: "abc", up: "ab" },
  { voters: "abc", up: "ab" },
  { voters: "abc", up: "abc" },
  { voters: "ab", up: "ab" },
  { voters: "ac", learners: "b", up: "ab" },
  { voters: "acd", learners: "b", up: "abd" },
  { voters: "ac", newcomers: "b", up: "abc" },
  { voters: "bc", newcomers: "a", up: "abc" },
];

export function randomScenario(seed: number): Scenario {
  const chance = new Chance(randomNumbers(seed));
  const cluster: (typeof CLUSTERS)[number] = chance.pick(CLUSTERS);
  const ids = [...cluster.voters, ...(cluster.learners ?? ""), ...(cluster.newcomers ?? "")];
  const settings: Partial<KernelConfig> = {
    preVote: chance.happens(0.6),
    checkQuorum: chance.happens(0.7),
    maxInFlight: chance.pick([1, 2, 64]),
    maxEntriesPerMessage: chance.pick([1, 2, 512]),
    ...chance.pick([{}, {}, { maxUncommittedChars: 2 }, { maxCharsInFlight: 0 }]),
  };
  return {
    ...cluster,
    settings: () => settings,
    trouble(host) {
      const changesMembers = !/^abc?$/.test(cluster.voters) || chance.happens(0.4);
      host.give(chance.pick([...cluster.voters]), TIMEOUT);
      host.rounds(chance.below(9));
      host.rounds(chance.below(30), () => disturb(host, chance, ids, changesMembers));
      host.delay = () => 1;
      for (const id of ids) if (!cluster.up.includes(id)) host.crash(id);
      if (chance.happens(0.5)) host.loseAllInFlight();
    },
    calm: (host) => calm(host, chance),
  };
}

function disturb(host: SlowHost, chance: Chance, ids: string[], changesMembers: boolean): void {
  const leader = chance.shuffled(ids).find((id) => leads(host.stateOf(id)));
  const some = (): string => ids.filter(() => chance.happens(0.65)).join("");
  if (chance.happens(0.25)) host.cutOff(chance.pick(["", ...ids]));
  if (chance.happens(0.1)) {
    const [slow, rounds] = [
      chance.pick(["snapshot-sent", "persisted", "message"]),
      chance.below(4),
    ];
    host.delay = ({ kind }) => (kind === slow ? 1 + rounds : 1);
  }
  if (chance.happens(0.04)) host.restart(chance.pick(ids));
  if (chance.happens(0.15)) host.compact(chance.pick(ids));
  if (chance.happens(leader === undefined ? 0.25 : 0.08)) {
    for (const id of ids) host.give(id, END_OF_CONTACT);
    host.give(chance.pick(["a", ...ids]), TIMEOUT);
  }
  if (leader === undefined) return;
  if (chance.happens(0.4)) host.propose(leader, "x");
  if (chance.happens(0.05)) host.give(leader, { kind: "peer-unreachable", peer: "b" });
  if (!changesMembers || !chance.happens(0.2)) return;
  const voters = some();
  host.changeMembers(leader, voters, [...some()].filter((id) => !voters.includes(id)).join(""));
}

/** `a` has the first chance to campaign, and the others do not always get one. */
function calm(host: SlowHost, chance: Chance): void {
  const own = chance.pick([SHORTEST_TIMEOUT, SHORTEST_TIMEOUT + 1, SHORTEST_TIMEOUT + 2]);
  host.timeout = (id) => (id === "a" ? own : LONGEST_TIMEOUT);
  host.focus = chance.pick(["office", "catchUp"]);
  if (chance.happens(0.5)) for (const id of host.run.up.voters) endContact(host, id);
  host.rounds(20);
  if (!leads(host.stateOf("a"))) return;
  if (chance.happens(0.7)) host.propose("a", "y");
  host.rounds(50);
}

/** This timer may fire at any time while no leader is awaited to stay. */
function endContact(host: SlowHost, id: string): void {
  if (!host.run.office.isOn) host.give(id, END_OF_CONTACT);
}
