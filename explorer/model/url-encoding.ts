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

function escaped(text: string): string {
  return text.replace(SPECIAL, (sign) => `*${sign.codePointAt(0)?.toString(16)}*`);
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

/** Encodes a line of a schedule. An action without a short form keeps its words. */
export function encodeAction(text: string): string {
  const [verb, first = "", second = "", reference = "", ...more] = escaped(text).split(" ");
  const letter = VERBS.find(([name]) => name === verb)?.[1];
  const [name, ordinal] = reference.split("#");
  const kind = KINDS.find(([it]) => it === name)?.[1];
  if (letter === undefined || (reference !== "" && kind === undefined) || more.length > 0) {
    return encodeText(text);
  }
  if (reference === "") return `${letter}${first.slice(1)}${second}`;
  return `${letter}${first.slice(1)}${second.slice(1)}${kind}${ordinal === "1" ? "" : ordinal}`;
}

export function decodeAction(short: string): string {
  const verb = VERBS.find(([, letter]) => letter === short[0])?.[0];
  if (verb === undefined || !/^[a-z]\d/.test(short)) {
    return decodeText(short);
  }
  const message = /^[dux](\d)(\d)([a-z])(\d*)$/.exec(short);
  if (message !== null) {
    const [, from, to, letter, ordinal] = message;
    const kind = KINDS.find(([, it]) => it === letter)?.[0];
    return `${verb} n${from} n${to} ${kind}#${ordinal || 1}`;
  }
  return unescaped(`${verb} n${short[1]}${short.length > 2 ? ` ${short.slice(2)}` : ""}`);
}
