/** Clients add one to a counter under a lease. Without fencing tokens, an update gets lost. */
import type { Protocol } from "../../model-checker/index.ts";

type Process = { phase: string; token: number; value: number; writes: number };
type Message = { kind: string; token: number; value: number };

export function lease(clients: number, isFenced: boolean): Protocol<Process, Message> {
  const names = Array.from({ length: clients }, (_, i) => `c${i + 1}`);
  const idle = { phase: "idle", token: 0, value: 0, writes: 0 };
  return {
    processes: Object.fromEntries(["lock", "store", ...names].map((name) => [name, idle])),
    inputs(name, { phase }) {
      if (phase !== "idle") return ["time-out"];
      return names.includes(name) ? ["acquire"] : [];
    },
    step(_name, own, event) {
      const { kind, token, value } =
        event.kind === "input" ? { kind: event.input, token: 0, value: 0 } : event.message;
      const send = (to: string, message: Partial<Message>, change: Partial<Process>) => ({
        next: { ...own, ...change },
        sent: [{ to, message: { kind, token, value: 0, ...message } }],
      });
      const isCurrent = token === own.token;
      if (kind === "time-out" || (kind === "release" && isCurrent))
        return { next: { ...own, phase: "idle" } };
      if (event.kind === "input") return send("lock", {}, { phase: "waiting" });
      const { from } = event;
      if (kind === "acquire" && own.phase === "idle") {
        const token = own.token + 1;
        return send(from, { kind: "granted", token }, { phase: "held", token });
      }
      if (kind === "granted" && own.phase === "waiting" && token > own.token) {
        return send("store", { kind: "read" }, { phase: "reading", token });
      }
      if (kind === "read") {
        return send(
          from,
          { kind: "value", value: own.value },
          { token: Math.max(own.token, token) },
        );
      }
      if (kind === "value" && own.phase === "reading" && isCurrent) {
        return send("store", { kind: "write", value: value + 1 }, { phase: "writing" });
      }
      if (kind === "write" && (!isFenced || token >= own.token)) {
        return send(from, { kind: "written" }, { value, writes: own.writes + 1, token: token + 1 });
      }
      if (kind === "written" && own.phase === "writing" && isCurrent) {
        return send("lock", { kind: "release" }, { phase: "idle" });
      }
      return { next: own };
    },
    always: { "no update is lost": { over: "process", holds: (it) => it.value === it.writes } },
    symmetry: [names],
  };
}
