/** Links of a built site, as a pure function of its files. */

/** The text of the file `path` of the site, or null. */
export type Read = (path: string) => string | null;

const ADDRESS = /<(\w+)\s[^>]*?\b(?:href|src)="([^"]*)"/g;

function decoded(text: string): string {
  return decodeURIComponent(text.replaceAll("&amp;", "&"));
}

/** What is wrong with the links of a page: dead ones, and files that it loads from elsewhere. */
export function linkErrors(page: string, read: Read): readonly string[] {
  const text = read(page) ?? "";
  return [...text.matchAll(ADDRESS)].flatMap(([, tag = "", link = ""]) => {
    if (/^(?:[a-z]+:|\/\/)/.test(link)) {
      return tag === "a" || link.startsWith("data:") ? [] : [`${page} loads ${link}`];
    }
    if (link.startsWith("/")) return [`${page}: ${link} works in one folder only`];
    const [file = "", anchor = ""] = link.split("#");
    const target = file === "" ? page : new URL(file, `file:///${page}`).pathname.slice(1);
    const found = read(decoded(target.replace(/(^|\/)$/, "$1index.html")));
    const isThere = found !== null && (anchor === "" || found.includes(` id="${decoded(anchor)}"`));
    return isThere ? [] : [`${page}: ${link}`];
  });
}
