/** A list of notes that three tabs replicate. */
import { type Server, startServer } from "quorate-kernel/portable";
import { claim, open } from "./store.ts";

const NAMES = ["a", "b", "c"];
type Notes = Server<string[], number>;

async function start(): Promise<Notes> {
  const id = await claim(NAMES);
  if (id === undefined) throw new Error("Three tabs are open already. Close one, and reload.");
  const channel = new BroadcastChannel("notes");
  const server = await startServer({
    id,
    ...(await open(id, NAMES)),
    // A browser deletes a database only as a whole, so here an empty store has never been used.
    create: NAMES,
    machine: {
      initial: [],
      apply: (notes: string[], note) => ({ state: notes, response: notes.push(note) - 1 }),
    },
    send: (to, text) => channel.postMessage({ to, text }),
    timing: { electionTimeout: 2000 }, // the timers of a hidden tab fire only once a second
    snapshots: { every: 20 }, // so that you soon have one
  });
  channel.onmessage = ({ data }) => data.to === id && server.receive(data.text);
  return server;
}

function the<K extends keyof HTMLElementTagNameMap>(tag: K): HTMLElementTagNameMap[K] {
  return document.querySelector(tag) as HTMLElementTagNameMap[K];
}

function show(server: Notes): void {
  const { id, role, term, leaderId, trouble } = server.status();
  const needed = term === 0 ? "the first start takes three tabs" : "it takes two tabs";
  const leader = leaderId ? `The leader is ${leaderId}.` : `There is no leader: ${needed}.`;
  const status = trouble ?? `This tab is ${id}. ${leader}`;
  if (the("strong").textContent !== status) the("strong").textContent = status;
  document.title = `${id}: ${role}`;
  the("fieldset").disabled = role !== "leader";
  for (const textContent of server.stale((notes) => notes.slice(the("ol").children.length)))
    the("ol").append(Object.assign(document.createElement("li"), { textContent }));
}

export const server: Notes = await start().catch((error) => {
  the("strong").textContent = error.message;
  throw error;
});
server.onApplied(() => show(server));
setInterval(show, 200, server);
the("form").onsubmit = (event) => {
  event.preventDefault();
  server.propose(the("input").value).then(
    () => the("form").reset(),
    (error) => Object.assign(the("output"), { value: error.message }),
  );
};
