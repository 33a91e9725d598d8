/**
 * The cluster as a live page. It loads nothing from elsewhere, renders all data as plain text,
 * and keeps a token in memory only.
 */
import { createHash } from "node:crypto";

export const PAGE_STYLE = `
:root{color-scheme:light dark;--paper:light-dark(#faf9f6,#131519);--panel:light-dark(#fff,#1c1f25);
--ink:light-dark(#1b1d21,#e9ebee);--soft:light-dark(#63676f,#9aa1ad);
--line:light-dark(#e3e1db,#2d323b);
--good:light-dark(#1a7f4b,#58c98c);--bad:light-dark(#b3261e,#ff8a80)}
body{font:16px/1.5 system-ui,sans-serif;color:var(--ink);background:var(--paper);max-width:64rem;
margin:0 auto;padding:2rem 1.2rem 4rem}
h1{font-size:1.5rem;margin:0}h2{font-size:1.05rem;margin:2.2rem 0 .6rem}
a{color:inherit}.soft{color:var(--soft)}.good{color:var(--good)}.bad{color:var(--bad)}
header{display:flex;gap:1.2rem;align-items:baseline;margin-bottom:1.2rem}nav{margin-left:auto}
.panel{background:var(--panel);border:1px solid var(--line);border-radius:.6rem;overflow:auto}
table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}
th,td{padding:.55rem .9rem;text-align:left;white-space:nowrap}th{font-weight:500;color:var(--soft)}
td{border-top:1px solid var(--line)}.number{text-align:right}
ol{list-style:none;margin:0;padding:.5rem .9rem;font-size:.9rem}li{padding:.15rem 0}
time{color:var(--soft);margin-right:.9rem;font-variant-numeric:tabular-nums}
pre,code{font:.87rem/1.5 ui-monospace,monospace}
pre{margin:0;padding:.8rem 1rem;white-space:pre-wrap;overflow-wrap:anywhere}
pre+pre{border-top:1px solid var(--line)}
input,button{font:inherit;padding:.4rem .8rem;border:1px solid var(--line);border-radius:.4rem;
background:var(--panel);color:inherit}[hidden]{display:none!important}`;

const SCRIPT = `
"use strict";
const at = (id) => document.getElementById(id);
let token = "";
let timer = 0;

function element(name, text, kind) {
  const it = document.createElement(name);
  it.textContent = text;
  if (kind) it.className = kind;
  return it;
}

const count = (n) => n.toLocaleString("en");

function size(bytes) {
  return bytes < 1e6 ? Math.ceil(bytes / 1e3) + " kB" : count(Math.ceil(bytes / 1e6)) + " MB";
}

function rowOf({ id, url, status }, leader) {
  const row = document.createElement("tr");
  const { voters = [], outgoingVoters = [], learners = [] } =
    (leader ?? status)?.configuration ?? {};
  const lag = leader === null || status === null ? "?"
    : count(Math.max(0, leader.lastIndex - status.appliedIndex));
  const votes = [...voters, ...outgoingVoters].includes(id) && !learners.includes(id);
  const cells = status === null
    ? [["does not answer", "bad"], [""], [""], [""], [""]]
    : [
        status.removedAt !== null ? ["removed", "bad"]
          : status.trouble !== undefined ? ["takes no part", "bad"]
          : status.role === "leader" ? ["leader", "good"]
          : [votes ? status.role : "learner"],
        [count(status.term), "number"],
        [lag, "number"],
        [count(status.lastIndex), "number"],
        [status.disk === undefined ? "?" : size(status.disk.log + status.disk.snapshots), "number"],
      ];
  row.append(element("td", id), ...cells.map(([text, kind]) => element("td", text, kind)));
  row.append(element("td", url ?? "", "soft"));
  return row;
}

function show({ servers, events }) {
  const leaders = servers.map(({ status }) => status).filter((it) => it?.role === "leader");
  const leader = leaders.sort((a, b) => b.term - a.term)[0] ?? null;
  const silent = servers.filter(({ status }) => status === null).map(({ id }) => id);
  const said = leader === null ? "There is no leader"
    : leader.id + " leads term " + count(leader.term);
  const rest = silent.length === 0 ? "all servers answer"
    : silent.join(", ") + (silent.length === 1 ? " does" : " do") + " not answer";
  say(said + ", and " + rest + ".", leader === null || silent.length > 0 ? "bad" : "good");
  at("servers").replaceChildren(...servers.map((it) => rowOf(it, leader)));
  const troubles = servers.flatMap(({ id, status }) => [
    ...(status?.trouble === undefined ? [] : [id + " takes no part: " + status.trouble]),
    ...(status?.alarms ?? []).map((alarm) => id + " raises an alarm: " + alarm)]);
  at("troubles").replaceChildren(...troubles.map((text) => element("p", text, "bad")));
  at("events").replaceChildren(...events.toReversed().map(({ time, level, message }) => {
    const line = element("li", "", level === "info" ? "" : "bad");
    const when = element("time", new Date(time).toLocaleTimeString());
    when.dateTime = time;
    line.append(when, element("span", message));
    return line;
  }));
  at("cluster").hidden = false;
}

function say(text, kind) {
  at("summary").textContent = text;
  at("summary").className = kind;
}

async function look() {
  clearTimeout(timer);
  try {
    const headers = token === "" ? {} : { authorization: "Bearer " + token };
    const answer = await fetch("/v1/cluster", { headers });
    const body = await answer.json();
    const isLocked = answer.status === 401;
    at("login").hidden = !isLocked;
    if (isLocked) {
      at("cluster").hidden = true;
      return say(token === "" ? "This cluster needs a token." : "This token is unknown.", "soft");
    }
    if (answer.ok) show(body);
    else say(body.detail, "bad");
  } catch {
    say("This server does not answer.", "bad");
  }
  if (!document.hidden) timer = setTimeout(look, 1000);
}

at("login").addEventListener("submit", (event) => {
  event.preventDefault();
  token = at("token").value.trim();
  at("token").value = "";
  look();
});
document.addEventListener("visibilitychange", () => document.hidden || look());
look();
`;

const hashOf = (text: string): string =>
  `'sha256-${createHash("sha256").update(text).digest("base64")}'`;

/** The Content-Security-Policy: only the page's own style and script, and this origin. */
export const PAGE_POLICY: string = [
  "default-src 'none'",
  `style-src ${hashOf(PAGE_STYLE)}`,
  `script-src ${hashOf(SCRIPT)}`,
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
].join("; ");

export function pageOf(title: string, body: string): string {
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width">',
    `<title>${title}</title><style>${PAGE_STYLE}</style>`,
    body,
    "</html>",
  ].join("\n");
}

const COLUMNS = `<th>server<th>role<th class="number">term<th class="number">behind
<th class="number">log<th class="number">disk<th>clients at`;

export const clusterPage: string = pageOf(
  "quorate",
  `<header><h1>quorate</h1><span id="summary" class="soft" role="status">Looking...</span>
<nav class="soft"><a href="/docs">API</a></nav></header>
<form id="login" hidden><input id="token" type="password" autocomplete="off" required
 aria-label="Token" placeholder="Token with the role read"> <button>Show</button></form>
<main id="cluster" hidden><div id="troubles"></div>
<div class="panel"><table><thead><tr>${COLUMNS}</thead><tbody id="servers"></tbody></table></div>
<h2>What happened lately</h2><div class="panel"><ol id="events"></ol></div></main>
<script>${SCRIPT}</script>`,
);
