/** Actions in a few characters, for URLs: `deliver n1 n2 request-vote#1` is `d12v`. */

/** Frequent actions and messages have one letter. */
const VERBS: readonly (readonly [string, string])[] = [
  ["deliver", "d"],
  ["duplicate", "u"],
  ["drop", "x"],
  ["timeout", "t"],
  ["heartbeat", "h"],
  ["crash", "c"],
  ["restart", "r"],
  ["propose", "p"],
  ["read", "q"],
  ["flush", "f"],
  ["minimum-timeout", "m"],
];
const KINDS: readonly (readonly [string, string])[] = [
  ["request-vote", "v"],
  ["request-vote-response", "w"],
  ["pre-vote", "p"],
  ["pre-vote-response", "q"],
  ["append-entries", "a"],
  ["append-entries-accepted", "k"],
  ["append-entries-rejected", "j"],
  ["heartbeat", "h"],
  ["heartbeat-response", "i"],
  ["install-snapshot", "s"],
];

/** Characters that our URL fragments reserve, and that a command may contain. */
const SPECIAL = /[^\w ,+|#-]|_/gu;

/** The first character of `text`, by its code. */
function escapedSign(text: string): string {
  return `*${text.codePointAt(0)?.toString(16)}*`;
}

function escaped(text: string): string {
  return text.replace(SPECIAL, escapedSign);
}

function unescaped(text: string): string {
  return text.replace(/\*([0-9a-f]{1,6})\*/g, (whole, code) => {
    const point = Number.parseInt(code, 16);
    return point <= 0x10ffff ? String.fromCodePoint(point) : whole;
  });
}

export function encodeText(text: string): string {
  return escaped(text).replaceAll(" ", "_");
}

export function decodeText(text: string): string {
  return unescaped(text.replaceAll("_", " "));
}

/** How a short form begins. */
const SHORT = /^[a-z]\d/;

/** Encodes any line of a schedule. An action without a short form keeps its words. */
export function encodeAction(text: string): string {
  const short = shortFormOf(text);
  if (SHORT.test(short) && decodeAction(short) === text) return short;
  const words = encodeText(text);
  return SHORT.test(words) ? escapedSign(words) + words.slice(1) : words;
}

/** It may lose a part of `text`, so the caller must try to decode it. */
function shortFormOf(text: string): string {
  const [verb, first = "", second = "", reference] = escaped(text).split(" ");
  const letter = VERBS.find(([name]) => name === verb)?.[1] ?? "";
  if (reference === undefined) return `${letter}${first.slice(1)}${second}`;
  const [name, ordinal = ""] = reference.split("#");
  const kind = KINDS.find(([it]) => it === name)?.[1] ?? "";
  return `${letter}${first.slice(1)}${second.slice(1)}${kind}${ordinal === "1" ? "" : ordinal}`;
}

/** A text that `encodeAction` has not written may give a line that is no action. */
export function decodeAction(short: string): string {
  const verb = VERBS.find(([, letter]) => letter === short[0])?.[0];
  if (verb === undefined || !SHORT.test(short)) return decodeText(short);
  if (!["deliver", "duplicate", "drop"].includes(verb)) {
    return unescaped(`${verb} n${short[1]}${short.length > 2 ? ` ${short.slice(2)}` : ""}`);
  }
  const [, from, to, letter, ordinal] = /^.(\d)(\d)([a-z])(\d*)$/.exec(short) ?? [];
  const kind = KINDS.find(([, it]) => it === letter)?.[0];
  return kind === undefined ? short : `${verb} n${from} n${to} ${kind}#${ordinal || 1}`;
}
