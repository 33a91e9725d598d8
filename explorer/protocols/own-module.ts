/** The user's own protocol, as it was when the page was loaded. */
import { messageOf } from "../../lib/text/error-message.ts";
import { loadOwn } from "./catalog.ts";
import { PLACES, type Places } from "./own.ts";

/** The URL of the page's copy. A search must check the code that the page shows. */
export let ownCopy: string | undefined;
let places: Places | undefined;

/** Loads the protocol that the command serves, if any. @throws Error that says why it cannot. */
export async function fetchOwn(): Promise<void> {
  const { own: url = "" } = document.documentElement.dataset;
  if (url === "") return;
  const response = await fetch(url);
  const code = await response.text();
  if (!response.ok) throw new Error(code);
  const table = code.split("\n").findLast((line) => line.startsWith(PLACES));
  places = table === undefined ? undefined : JSON.parse(table.slice(PLACES.length));
  ownCopy = URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
  await loadOwn(ownCopy, decodeURIComponent(url.slice(url.lastIndexOf("/") + 1)));
}

/** The message of `error`, after the line of the user's file that has thrown it, if one has. */
export function locatedMessage(error: unknown): string {
  const stacks = [Object(error).cause?.stack, Object(error).stack].join("\n");
  const [line] = [...stacks.matchAll(/(blob:\S+):(\d+):(\d+)/g)].flatMap(([, url, row, column]) => {
    const parts = url === ownCopy ? places?.lines[Number(row)] : undefined;
    return (parts?.findLast(([from]) => from <= Number(column)) ?? parts?.[0])?.[1] ?? [];
  });
  return `${line === undefined ? "" : `${places?.file}:${line}: `}${messageOf(error)}`;
}
