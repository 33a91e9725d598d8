/** Keeps keys, tokens and passwords out of messages, which end up in logs that many can read. */

/** To its last line, or to the end of the message if it was cut short. */
const PEM = /-{0,5}BEGIN [A-Z\d ]+-----(?:\s|\\[nr])*[\w+/-]{8}.*?(?:END [A-Z\d ]+-----|$)/gs;
/**
 * Up to the last `@`, because a password may not be percent-encoded. An `@` before a URL belongs to
 * a list of members.
 */
const USER_OF_URL = /(?<=https?:\/\/)[^\s"]{0,1000}@(?!https?:)/gi;

/** `text` without the secrets that can be told by their form. */
export function withoutSecrets(text: string): string {
  return text.replace(PEM, "(a PEM text)").replace(USER_OF_URL, "...@");
}

/** The message of an error of `JSON.parse`, without the piece of the text that it may quote. */
export function jsonErrorText(error: unknown): string {
  const { message } = error as Error;
  return message.endsWith("is not valid JSON") ? "Unexpected token in JSON" : message;
}
