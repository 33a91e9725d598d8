/** Text is decoded in its encoding, or refused. */
import { truncateSync, writeFileSync } from "node:fs";
import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { decodeText } from "../../../lib/text/decode.ts";
import { readLines } from "../../../lib/text/lines.ts";
import { printable } from "../../../lib/text/printable.ts";
import { readStream, readText } from "../../../lib/text/read.ts";
import { file } from "../../cli/run.ts";
import { ENCODINGS } from "./encodings.ts";

it.each(ENCODINGS)("a file in %s is read as a whole and by lines", (_, save) => {
  const lines = ["Müller 😀", "", "\u0a0d\uFFFD"];
  const path = file("saved.txt");
  writeFileSync(path, save(`${lines.join("\n")}\n`));
  expect(readText(path).split("\n")).toEqual([...lines, ""]);
  expect([...readLines(path)].map(({ text }) => text)).toEqual(lines);
});

it("a CRLF or a character may lie across two chunks", () => {
  const path = file("chunks.txt", `${"a".repeat(2 ** 20 - 1)}\r\n${"b".repeat(2 ** 20 - 2)}é\r\n`);
  expect([...readLines(path)].map(({ text }) => text.slice(-2))).toEqual(["aa", "bé"]);
});

it.each([
  ["Latin-1", Buffer.from("a\r\nMüller", "latin1")],
  ["UTF-8 that ends within a character", Buffer.from("ab€").subarray(0, -1)],
  ["UTF-16 with a lone surrogate", Buffer.from("\uFEFF\n\uD800a", "utf16le")],
  ["UTF-16 without a byte order mark", Buffer.from("ab", "utf16le")],
])("%s is refused", (_, bytes) => {
  expect(() => decodeText(bytes)).toThrow("save it as UTF-8");
});

it("an invalid byte marks only its own line, and so does a character that is cut off", () => {
  const path = file("damaged.txt");
  writeFileSync(path, Buffer.from("a\nb\xe2\nc\n\xe2\x82", "latin1"));
  expect([...readLines(path)]).toEqual([
    { text: "a", number: 1, isTorn: false },
    { text: "b\uFFFD", number: 2, isTorn: false },
    { text: "c", number: 3, isTorn: false },
    { text: "\uFFFD", number: 4, isTorn: true },
  ]);
});

it("a file or a stream beyond the limit is refused", async () => {
  const path = file("large.txt", "");
  truncateSync(path, 2 ** 24 + 1);
  expect(() => readText(path)).toThrow("limit of 16 MiB");
  const stream = Readable.from([Buffer.alloc(2 ** 20), Buffer.alloc(1)]);
  await expect(readStream(stream, 2 ** 20)).rejects.toThrow("limit of 1 MiB");
});

it("control characters are escaped, and other characters stay", () => {
  expect(printable("é\t\n\r\u001b\u009b\u202e")).toBe("é\t\n\\u000d\\u001b\\u009b\\u202e");
});
