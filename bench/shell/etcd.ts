/** Three servers of etcd, with its defaults. The load speaks gRPC, all else the JSON gateway. */
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { giveUp, start } from "./process.ts";
import { ask, type GrpcCall, KEY_DIGITS, type System, VALUE } from "./system.ts";

const PORT = 18_411;
const PEER_PORT = 19_411;
const SERVERS = [0, 1, 2];
export const ETCD_STATUS = { method: "POST", path: "/v3/maintenance/status", body: "{}" };

export interface EtcdStatus {
  readonly raftTerm?: string;
  readonly header?: { readonly member_id?: string };
  readonly leader?: string;
}

const clientUrl = (at: number): string => `http://127.0.0.1:${PORT + at}`;
const peerUrl = (at: number): string => `http://127.0.0.1:${PEER_PORT + at}`;

function startMember(place: string, at: number): ChildProcess {
  const flags = {
    name: `e${at}`,
    "data-dir": join(place, `etcd-${at}`),
    "listen-client-urls": clientUrl(at),
    "advertise-client-urls": clientUrl(at),
    "listen-peer-urls": peerUrl(at),
    "initial-advertise-peer-urls": peerUrl(at),
    "initial-cluster": SERVERS.map((it) => `e${it}=${peerUrl(it)}`).join(","),
    "log-level": "panic",
    logger: "zap",
  };
  const words = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]);
  const child = start("etcd", words, { detached: true, stdio: ["ignore", "ignore", "pipe"] });
  // etcd warns of every client that leaves, so its output is shown only if it exits.
  let output = "";
  child.stderr?.on("data", (chunk: Buffer) => {
    output = `${output}${chunk}`.slice(-1000);
  });
  child.once("close", (code, signal) => {
    if (signal === null) giveUp(`etcd: server ${at} ended with exit code ${code}: ${output}`);
  });
  return child;
}

/** A field of Protocol Buffers with fewer than 16,384 bytes. */
function bytesField(number: number, bytes: Buffer): Buffer {
  const { length } = bytes;
  const varint = length < 128 ? [length] : [0x80 | (length & 0x7f), length >> 7];
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...varint]), bytes]);
}

/** The key that the gateway makes of the same digits. */
function keyField(key: number): Buffer {
  return bytesField(1, Buffer.from(String(key).padStart(KEY_DIGITS, "0"), "base64"));
}

const held = bytesField(2, Buffer.from(VALUE));

/** A transaction without conditions, which puts the keys that a random key stands for. */
export function txnCall(keysOf: (key: number) => readonly number[]): GrpcCall {
  // The field `success` has a RequestOp, whose field `request_put` has a PutRequest.
  const put = (key: number) => bytesField(2, bytesField(2, Buffer.concat([keyField(key), held])));
  return {
    path: "/etcdserverpb.KV/Txn",
    request: (key) => Buffer.concat(keysOf(key).map(put)),
  };
}

export function startEtcd(place: string): System {
  const members = SERVERS.map((at) => startMember(place, at));
  const value = Buffer.from(VALUE).toString("base64");
  return {
    name: "etcd",
    urls: SERVERS.map(clientUrl),
    put: { method: "POST", path: "/v3/kv/put", body: JSON.stringify({ key: "KEY", value }) },
    grpc: {
      put: { path: "/etcdserverpb.KV/Put", request: (key) => Buffer.concat([keyField(key), held]) },
    },
    ready: "/health",
    async leader() {
      for (const at of SERVERS) {
        const answer = await ask(clientUrl(at), ETCD_STATUS);
        const { header, leader } = (answer?.body ?? {}) as EtcdStatus;
        if (leader !== undefined && leader === header?.member_id) return at;
      }
      return null;
    },
    pid: (server) => members[server]?.pid as number,
  };
}
