/** A first start that lists a host which never comes, and the restarts that follow. */
import { expect, it } from "vitest";
import { until } from "../../tools/until.ts";
import { Site, THREE } from "./hosts.ts";

const OTHERS = ["n2", "n3"];

/** Three founders have waited for n4, and have stopped. n2 and n3 have promised n1. */
async function unfinished(): Promise<Site> {
  const site = await Site.of([...THREE, "n4"]);
  await site.start(THREE);
  await until(() => OTHERS.every((id) => site.stored(id).promised));
  await site.stop();
  return site;
}

it("the founders take a corrected list", async () => {
  const site = await unfinished();
  delete site.addresses["n4"];
  await site.start(THREE);
  expect(await site.serves(THREE)).toBe(0);
  expect(site.server("n2").status().configuration.voters).toEqual(THREE);
  expect(site.log.join("\n")).not.toMatch(/ignores its new|remove `create`/);
});

it("a list without the coordinator is ignored: start on new directories", async () => {
  const site = await unfinished();
  for (const id of ["n1", "n4"]) delete site.addresses[id];
  await site.start(OTHERS);
  const alarm = await site.alarmOf("n2", "ignores its new `members`");
  expect(alarm).toMatch(/listed n1, n4 too: if .* never served, start all servers on new direc/);
  expect(site.log).toContainEqual(expect.stringMatching(/^n2 ignores its new `members`/));
  for (const id of OTHERS) await site.start([id], { disk: `new ${id}` });
  expect(await site.serves(OTHERS)).toBe(0);
});

it("a founder that has promised, and missed the decision, founds no second cluster", async () => {
  const site = await unfinished();
  await site.start(THREE);
  await until(() => OTHERS.every((id) => site.stored(id).superseded));
  site.copy("n3", site.path("promised"));
  await site.start(["n4"]);
  await site.serves();
  await site.start(["n3"], { disk: "promised", members: { n3: site.addresses["n3"]! } });
  expect(site.log).toContainEqual(expect.stringMatching(/^n3 ignores its new `members`/));
  expect(site.server("n3").status().configuration.voters).toEqual(site.ids);
});

it("until the first start is over, no founder is told to remove `create`", async () => {
  const site = await unfinished();
  await expect(site.start(["n1"], { create: false })).rejects.toThrow("pass `create`");
  await site.start(["n2"], { create: false });
  await site.start(["n1", "n3", "n4"]);
  expect(await site.serves()).toBe(0);
  expect(site.log.join("\n")).not.toMatch(/remove `create`|ignores its new/);
  await site.start(["n3"]);
  expect(site.log.join("\n")).toContain("remove `create`");
});
