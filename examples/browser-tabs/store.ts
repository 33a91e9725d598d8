/** One IndexedDB database holds the stores of all tabs, and a Web Lock gives each one owner. */
import type { Store } from "quorate-kernel/portable";

/** The first name whose lock is free. The browser releases it when this tab closes or crashes. */
export async function claim(names: readonly string[]): Promise<string | undefined> {
  for (const name of names) {
    const isOurs = await new Promise((resolve) =>
      navigator.locks.request(`notes ${name}`, { ifAvailable: true }, (lock) => {
        resolve(lock !== null);
        return lock && new Promise(() => {});
      }),
    );
    if (isOurs) return name;
  }
  return undefined;
}

/** A new database is a new cluster, so that it ignores tabs from before the site was cleared. */
export async function open(
  id: string,
  names: readonly string[],
): Promise<{ cluster: string; store: Store }> {
  const opening = indexedDB.open("notes");
  opening.onupgradeneeded = () => {
    for (const name of names) opening.result.createObjectStore(name, { autoIncrement: true });
    opening.result.createObjectStore("cluster").add(crypto.randomUUID(), "name");
  };
  await new Promise((resolve, reject) => {
    opening.onsuccess = resolve;
    opening.onerror = () => reject(opening.error);
  });

  // Each transaction locks all stores, so only one runs at a time. If Chromium is killed while two
  // are half written, it takes the database for corrupt at its next start, and deletes it.
  const all = ["cluster", ...names];
  /** With "strict", a transaction completes only when it is on disk. */
  const transact = <A>(name: string, work: (texts: IDBObjectStore) => A): Promise<A> =>
    new Promise((resolve, reject) => {
      const transaction = opening.result.transaction(all, "readwrite", { durability: "strict" });
      transaction.onabort = () => reject(transaction.error);
      try {
        const result = work(transaction.objectStore(name));
        transaction.oncomplete = () => resolve(result);
        transaction.commit(); // so that the other tabs need not wait if this one freezes now
      } catch (error) {
        reject(error);
        transaction.abort(); // or the first half would be committed
      }
    });
  const writer = (clears: boolean) => (texts: readonly string[]) =>
    transact(id, (stored) => {
      if (clears) stored.clear();
      for (const text of texts) stored.add(text);
    });
  const load = async (): Promise<string[]> => (await transact(id, (it) => it.getAll())).result;
  const { result: cluster } = await transact("cluster", (it) => it.get("name"));
  return { cluster, store: { load, append: writer(false), replace: writer(true) } };
}
