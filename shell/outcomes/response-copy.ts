/** The copy that the full server gives to a program. Node can tell it which objects are proxies. */
import { types } from "node:util";
import { copyOfData } from "../../state-machine/data-copy.ts";

export function copyOfResponse<R>(response: R): R {
  return copyOfData(response, types.isProxy);
}
