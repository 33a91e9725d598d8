/** In slices, only one cluster of `npm run bench -- writes` runs at a time, and none stays stopped. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it, onTestFinished, vi } from "vitest";
import { canBeSliced, inSlices } from "../../bench/writes/slices.ts";

vi.mock("node:timers/promises", () => ({ setTimeout: async () => {} }));

const NEVER_MS = 2 ** 30;
const PATIENT = { timeout: 20_000 };

function echo() {
  const child = spawn("cat");
  onTestFinished(() => void child.kill("SIGKILL"));
  const pid = child.pid as number;
  return {
    pid,
    isStopped: () => `${execFileSync("ps", ["-o", "stat=", "-p", `${pid}`])}`.includes("T"),
    answer: () => once(child.stdout, "data", void child.stdin.write("?")),
  };
}

function cluster() {
  const [server, client] = [echo(), echo()];
  return {
    name: "echo",
    pids: () => [server.pid],
    clientPid: client.pid,
    load: vi.fn(),
    stopped: () => [server.isStopped(), client.isStopped()],
    answers: () => Promise.all([server.answer(), client.answer()]),
  };
}

it("stops the others with their clients, and lets them go on after a failed round", async () => {
  const [first, second] = [cluster(), cluster()];
  const sliced = inSlices([first, second], NEVER_MS, async (it) => {
    if (it !== first) return;
    await expect.poll(second.stopped, PATIENT).toEqual([true, true]);
    await first.answers();
    throw new Error("the round has failed");
  });
  await expect(sliced).rejects.toThrow("the round has failed");
  expect([...first.stopped(), ...second.stopped()]).toEqual([false, false, false, false]);
});

it("gives each a turn, in which the one before is stopped", async () => {
  const all = [cluster(), cluster(), cluster()];
  const timers = vi.spyOn(globalThis, "setInterval");
  onTestFinished(() => timers.mockRestore());
  await inSlices(all, NEVER_MS, async (it) => {
    for (const turn of it === all[0] ? [0, 1, 2, 0] : []) {
      const expected = all.map((_, at) => at !== turn);
      await expect.poll(() => all.map((each) => each.stopped()[0]), PATIENT).toEqual(expected);
      await all[turn]?.answers();
      timers.mock.calls.find(([, ms]) => ms === NEVER_MS)?.[0]();
    }
  });
  expect(all.flatMap((it) => it.stopped())).not.toContain(true);
});

it("leaves alone two loads on one cluster, and a cluster without a rival", () => {
  const [one, other] = [cluster(), cluster()];
  const choices = [[one, other], [one, { ...one }], [one]];
  expect(choices.map(canBeSliced)).toEqual([true, false, false]);
});
