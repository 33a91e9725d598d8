/**
 * Whether every member can read a snapshot with back references. Release 0.10.0 cannot. Only a
 * cluster without an origin can have such a member, and its letters have no stamp.
 *
 * Only a leader hears all members, so its stamps tell the followers. Each server stores the answer
 * in its roster, because a member that is down at the next start has not gone back to 0.10.0.
 */
import { configurationOf, otherMembers, type State } from "../kernel/index.ts";
import { type Stamp, type Standing, UNNAMED } from "./roster.ts";

export class Upgrade {
  /** The servers whose last letter had a stamp. */
  readonly #upgraded = new Set<string>();

  /** The standing after a letter that was admitted. `leads`: it is from the leader. */
  afterLetter(own: Standing, from: string, stamp: Stamp | undefined, leads: boolean): Standing {
    if (own.roster.origin !== UNNAMED) return own;
    if (stamp === undefined) this.#upgraded.delete(from);
    else this.#upgraded.add(from);
    return stamp === undefined || leads ? withAnswer(own, stamp?.isUpgraded === true) : own;
  }

  /** The standing once this server has looked at all members. */
  afterLook(own: Standing, state: State): Standing {
    if (!mayHaveOlderMember(own)) return own;
    const others = otherMembers(configurationOf(state), own.name);
    const isAnswerOwn = state.role.kind === "leader" || others.length === 0;
    return withAnswer(own, isAnswerOwn && others.every((it) => this.#upgraded.has(it)));
  }
}

export function mayHaveOlderMember({ roster }: Standing): boolean {
  return roster.origin === UNNAMED && roster.isUpgraded !== true;
}

function withAnswer(own: Standing, isUpgraded: boolean): Standing {
  if (isUpgraded === (own.roster.isUpgraded === true)) return own;
  return { ...own, roster: { ...own.roster, isUpgraded } };
}
