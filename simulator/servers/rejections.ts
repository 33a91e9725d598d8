/** The errors with which the manual lets each call end. */
import type { RequestError } from "../../shell/index.ts";
import type { FaultyDrive } from "./drive.ts";
import { NO_SNAPSHOT } from "./outer-machine.ts";

const OF_REQUESTS = ["NotLeader", "Refused", "Stopped", "OutcomeUnknown"];

const TAGS = {
  propose: [...OF_REQUESTS, "MachineFailed"],
  read: OF_REQUESTS,
  transfer: OF_REQUESTS,
  changeMembers: OF_REQUESTS,
  addMember: OF_REQUESTS,
  promoteMember: OF_REQUESTS,
  removeMember: OF_REQUESTS,
  replaceMember: OF_REQUESTS,
  moveMember: OF_REQUESTS,
  takeSnapshot: ["Refused", "Stopped", "OutcomeUnknown", "MachineFailed"],
  backupServer: [...OF_REQUESTS, "StorageError"],
  stop: [],
};

export type CallName = keyof typeof TAGS;

export const tagOf = (error: Error): string => (error as RequestError)._tag;

/** An error that blames the disk or a snapshot also needs a fault that explains it. */
export function mayReject(name: CallName, error: Error, drive: FaultyDrive): boolean {
  const tag = tagOf(error);
  if (!TAGS[name].some((it) => it === tag)) return false;
  if (name === "propose" || OF_REQUESTS.includes(tag)) return true;
  return error.message.includes(NO_SNAPSHOT) || drive.hasFailed;
}
