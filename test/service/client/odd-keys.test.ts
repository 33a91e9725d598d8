/** A key is any text, also one that means something in a URL. */
import { afterAll, describe, expect, it } from "vitest";
import { makePromiseClient } from "../../../service/client/index.ts";
import { hostOwn } from "../api/host.ts";

const KEYS = [".", "..", "...", "./a", "a/..", "../status", "%2e%2e", "%2E", "/", "\\", "?", "#"];

const own = await hostOwn();
afterAll(own.close);

describe.each([true, false])("with batches %s", (batches) => {
  const client = makePromiseClient({ endpoints: [`${own.api.url}/`], batches });
  afterAll(client.close);
  const forAll = <A>(call: (key: string) => Promise<A>) => Promise.all(KEYS.map(call));

  it("every call on a key reaches that key", async () => {
    await forAll((key) => client.put(key, key));
    expect((await forAll((key) => client.get(key))).map((it) => it?.value)).toEqual(KEYS);
    await forAll((key) => client.compareAndSet(key, "1", { expected: key }));
    await forAll((key) => client.increment(key));
    const { items } = await client.list();
    expect(items).toMatchObject(KEYS.toSorted().map((key) => ({ key, value: "2" })));
    const dots = await client.list({ prefix: "..", after: ".." });
    expect(dots.items.map(({ key }) => key)).toEqual(["...", "../status"]);
    await forAll((key) => client.delete(key));
    expect((await client.list()).items).toEqual([]);
  });

  it.each([".", ".."])("a call on the member %s names that member", async (id) => {
    await expect(client.members.remove(id)).rejects.toThrow(`${id} is not a member`);
    await expect(client.members.promote(id)).rejects.toThrow(`${id} is not a learner`);
  });
});
