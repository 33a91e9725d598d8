/** `fileStore` on real files. `../disk/` has its power cuts and failing calls. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { fileStore } from "../../../portable/node/index.ts";
import { decode, encode, pieceOf } from "../../../portable/texts.ts";
import { newFolder } from "../../tools/folders.ts";

async function opened(folder = newFolder()) {
  const store = await fileStore(folder);
  onTestFinished(store.close);
  return { store, folder, file: join(folder, "log") };
}

/** Lets the mocks of `node:fs` reach named imports, until the test ends. */
function exportMocks(): void {
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
}

const failure = (code: string) => Object.assign(new Error(code), { code });

it("a directory has one owner, until that closes its store", async () => {
  const { store, folder } = await opened();
  await expect(fileStore(folder)).rejects.toThrow("another server may use it");
  await store.close();
  await opened(folder);
});

it("texts come back whole, also across the chunks in which the file is read", async () => {
  const { store } = await opened();
  expect(await store.load()).toEqual([]);
  const texts = ["x", "é".repeat(1 << 20), "één"];
  await store.replace(texts);
  await store.append(texts);
  expect(await store.load()).toEqual([...texts, ...texts]);
});

it("a failed rewrite names the log, leaves it as it was, and leaves no other file", async () => {
  const { store, folder, file } = await opened();
  await store.replace(["small"]);
  const names = fs.readdirSync(folder);
  const handle = await fs.promises.open(file);
  await handle.close();
  vi.spyOn(Object.getPrototypeOf(handle), "writeFile").mockRejectedValueOnce(failure("ENOSPC"));
  exportMocks();
  await expect(store.replace(["large"])).rejects.toThrow(`cannot rewrite ${file}: ENOSPC`);
  expect([fs.readdirSync(folder), await store.load()]).toEqual([names, ["small"]]);
});

const head = encode({ head: "één" }, 100);
const last = encode({ write: "twéé >".repeat(4) }, 100, head.checksum);

/** By default the mark is as a crash during the second write leaves it. */
async function withTwoRecords({ hasEnded = false } = {}) {
  const { store, file, folder } = await opened();
  await store.replace(head.texts);
  const mark = fs.readFileSync(join(folder, "log.mark"));
  await store.append(last.texts);
  if (!hasEnded) fs.writeFileSync(join(folder, "log.mark"), mark);
  const bytes = fs.readFileSync(file);
  const loadedFrom = (contents: Buffer) => {
    fs.writeFileSync(file, contents);
    return store.load();
  };
  return { bytes, loadedFrom, store, folder };
}

it("a log that has lost a part of a write that had ended is refused", async () => {
  const { bytes, loadedFrom, store, folder } = await withTwoRecords({ hasEnded: true });
  for (let end = 0; end < bytes.length - 1; end++) {
    await expect(loadedFrom(bytes.subarray(0, end))).rejects.toThrow("is damaged");
    await expect(loadedFrom(Buffer.from(bytes).fill(0, end))).rejects.toThrow("is damaged");
  }
  fs.rmSync(join(folder, "log"));
  await expect(store.load()).rejects.toThrow("is damaged");
});

it("a mark that is damaged, missing or of another log refuses no whole log", async () => {
  const { bytes, loadedFrom, folder } = await withTwoRecords({ hasEnded: true });
  const other = encode({ head: "twee" }, 100).texts;
  expect(await loadedFrom(Buffer.from(`${other.join("\t")}\n`))).toEqual(other);
  const mark = fs.readFileSync(join(folder, "log.mark"));
  for (const at of mark.keys()) {
    fs.writeFileSync(join(folder, "log.mark"), Buffer.from(mark).fill("9", at, at + 1));
    expect(await loadedFrom(bytes)).toEqual([...head.texts, ...last.texts]);
  }
  fs.rmSync(join(folder, "log.mark"));
  expect(await loadedFrom(bytes)).toEqual([...head.texts, ...last.texts]);
});

it("all of an append that is torn at any byte is dropped, but never the first write", async () => {
  const { bytes, loadedFrom, folder } = await withTwoRecords();
  fs.rmSync(join(folder, "log.mark"));
  for (let end = 0; end < bytes.length; end++) {
    // The server refuses an empty text, but would take no text at all for a first start.
    const wanted = end > bytes.indexOf("\n") ? head.texts : [""];
    expect(await loadedFrom(bytes.subarray(0, end))).toEqual(wanted);
  }
});

it("a flipped bit in the last line feed does not pass for a torn write", async () => {
  const { bytes, loadedFrom } = await withTwoRecords();
  for (let bit = 0; bit < 8; bit++) {
    const damaged = Buffer.concat([bytes.subarray(0, -1), Buffer.of(10 ^ (1 << bit))]);
    const pieces = (await loadedFrom(damaged)).slice(head.texts.length).map(pieceOf);
    expect(decode(pieces, head.checksum)).toEqual({ write: "twéé >".repeat(4) });
  }
});

it("nor does a tab in the place of that line feed", async () => {
  const { bytes, loadedFrom } = await withTwoRecords();
  const damaged = Buffer.concat([bytes.subarray(0, -1), Buffer.from("\t")]);
  expect(await loadedFrom(damaged)).toEqual(await loadedFrom(bytes));
});

it("an end that no crash can have left is refused, but zeros after a torn write are not", async () => {
  const { bytes, loadedFrom } = await withTwoRecords();
  for (let end = bytes.indexOf("\n") + 1; end < bytes.length - 1; end++) {
    const filled = (byte: number) => loadedFrom(Buffer.from(bytes).fill(byte, end));
    expect(await filled(0)).toEqual(head.texts);
    await expect(filled(0xff)).rejects.toThrow("is damaged");
  }
});

it("an append is refused before a replace, and after a write that has failed", async () => {
  const { store } = await opened();
  await expect(store.append(["early"])).rejects.toThrow("`replace` must come first");
  await store.replace(["first"]);
  vi.spyOn(fs, "writeFileSync").mockImplementationOnce(() => {
    throw failure("ENOSPC");
  });
  exportMocks();
  await expect(store.append(["second"])).rejects.toThrow("ENOSPC");
  await expect(store.append(["third"])).rejects.toThrow("`replace` must come first");
});

it("a write fails once the file is deleted", async () => {
  const { store, file } = await opened();
  await store.replace(["first"]);
  fs.rmSync(file);
  await expect(store.append(["second"])).rejects.toThrow("was deleted");
});

it("an append fails if the file is deleted just before its line is written", async () => {
  const { store, file } = await opened();
  await store.replace(["first"]);
  vi.spyOn(fs, "writeFileSync").mockImplementationOnce((fd, text) => {
    fs.rmSync(file);
    fs.writeSync(fd as number, text as string);
  });
  exportMocks();
  await expect(store.append(["second"])).rejects.toThrow("was deleted");
});

it("no write goes to a new directory that has the name of a moved one", async () => {
  const { store, folder } = await opened(join(newFolder(), "data"));
  await store.replace(["first"]);
  fs.renameSync(folder, `${folder}-moved`);
  fs.mkdirSync(folder);
  await expect(store.replace(["second"])).rejects.toThrow("moved");
  expect(fs.readdirSync(folder)).toEqual([]);
});

it("a closed store writes nothing", async () => {
  const { store } = await opened();
  await store.replace(["first"]);
  await store.close();
  await expect(store.append(["late"])).rejects.toThrow("not open");
  await expect(store.replace(["late"])).rejects.toThrow("closed");
  expect(await store.load()).toEqual(["first"]);
});

it("after `lock` is deleted, a store goes on, and a second one is refused", async () => {
  const { store, folder } = await opened();
  await store.replace(["first"]);
  fs.rmSync(join(folder, "lock"));
  await expect(opened(folder)).rejects.toThrow("cannot lock");
  await store.append(["alone"]);
  expect(await store.load()).toEqual(["first", "alone"]);
});

it("without `flock` and `lock`, a store goes on only until a second one opens", async () => {
  const real = Object.getOwnPropertyDescriptor(process, "platform")!;
  Object.defineProperty(process, "platform", { value: "sunos" });
  const { store: first, folder } = await opened().finally(() =>
    Object.defineProperty(process, "platform", real),
  );
  await first.replace(["first"]);
  fs.rmSync(join(folder, "lock"));
  await first.append(["alone"]);
  const { store: second } = await opened(folder);
  await expect(first.append(["unseen by the second"])).rejects.toThrow("replaced");
  await second.replace(["second"]);
  await expect(first.append(["late"])).rejects.toThrow("replaced");
  await expect(first.replace(["late"])).rejects.toThrow("replaced");
  expect(await second.load()).toEqual(["second"]);
});

// The error is a mock, because no mode keeps root out of a directory.
it("a store opens below a parent that it may not read, but not below one that fails", async () => {
  const parent = newFolder();
  const { open } = fs.promises;
  let code = "EIO";
  vi.spyOn(fs.promises, "open").mockImplementation((path, ...rest) =>
    path === parent ? Promise.reject(failure(code)) : open(path, ...rest),
  );
  exportMocks();
  await expect(fileStore(join(parent, "data"))).rejects.toThrow("EIO");
  code = "EACCES";
  const { store } = await opened(join(parent, "data"));
  await store.replace(["first"]);
  expect(await store.load()).toEqual(["first"]);
});

it("a missing parent, which may be a disk that is not mounted, is not created", async () => {
  await expect(fileStore(join(newFolder(), "disk/data"))).rejects.toThrow("ENOENT");
  await expect(fileStore("")).rejects.toThrow("directory: expected a path");
});
