/** A server with its addresses as one argument: ID=HOST:PORT@URL. */
import { type Address, validateAddress } from "../../service/machines/cluster.ts";

/** A server, and where peers and clients reach it. */
export interface Member extends Address {
  readonly id: string;
}

/** Returns the member, or an error message. */
export function parseMember(text: string): Member | string {
  const parts = /^([^=]*)=([^@]*)@(.*)$/.exec(text);
  if (parts === null) return "expected ID=HOST:PORT@URL";
  const [, id = "", peer = "", client = ""] = parts;
  return validateAddress({ id, peer, client }) ?? { id, peer, client };
}
