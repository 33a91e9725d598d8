/** Eviction of connections when all slots are taken. */
import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { expect, test } from "vitest";
import { ConnectionSlots, clientKeyOf } from "../../../shell/transport/connection-slots.ts";

function socketFrom(remoteAddress?: string, remotePort?: number): Socket {
  return Object.assign(new EventEmitter(), { remoteAddress, remotePort }) as unknown as Socket;
}

test("a flood from one address evicts connections of that address only", () => {
  const slots = new ConnectionSlots(4, 1);
  const client = socketFrom("10.0.0.1", 1);
  expect(slots.enter(client)).toBe(null);
  const flood = Array.from({ length: 100 }, (_, port) => socketFrom("10.0.0.2", port));
  const evicted = flood.map((socket) => slots.enter(socket)).filter((it) => it !== null);
  expect(evicted).toEqual(flood.slice(0, 97));
  expect(slots.size).toBe(4);
  client.emit("close");
  expect(slots.size).toBe(3);
});

test("the connection that was used least recently goes first", () => {
  const slots = new ConnectionSlots(2, 1);
  const [a, b, c] = [1, 2, 3].map((port) => socketFrom("10.0.0.1", port)) as [
    Socket,
    Socket,
    Socket,
  ];
  slots.enter(a);
  slots.enter(b);
  slots.used(slots.slotOf(socketFrom("10.0.0.1", 1))!);
  expect(slots.enter(c)).toBe(b);
  slots.leave(a);
  expect(slots.size).toBe(1);
});

test.each([
  ["were reset before they were accepted", [undefined, undefined], undefined],
  ["come from one port in turn", ["10.0.0.1", "10.0.0.1"], 1],
  ["come from the same port of two hosts in one IPv6 network", ["2001:db8::1", "2001:db8::2"], 1],
])("two connections that %s free a slot each", (_, addresses, port) => {
  const slots = new ConnectionSlots(2, 1);
  for (const order of [
    [0, 1],
    [1, 0],
  ]) {
    const sockets = addresses.map((address) => socketFrom(address, port));
    expect(sockets.map((it) => slots.enter(it))).toEqual([null, null]);
    const sizes = order.map((at) => sockets[at]!.emit("close") && slots.size);
    expect(sizes).toEqual([1, 0]);
  }
});

test("a connection without an address is evicted like any other", () => {
  const slots = new ConnectionSlots(2, 1);
  const sockets = Array.from({ length: 5 }, () => socketFrom());
  const evicted = sockets.map((it) => sockets.indexOf(slots.enter(it) as Socket));
  expect(evicted).toEqual([-1, -1, 0, 1, 2]);
  expect(slots.size).toBe(2);
});

test.each([
  ["10.0.0.1", "10.0.0.1"],
  ["::ffff:10.0.0.1", "10.0.0.1"],
  ["2001:db8:1:2:3:4:5:6", "2001:db8:1:2"],
  ["2001:db8::6", "2001:db8:0:0"],
  ["fe80::1%eth0", "fe80:0:0:0"],
  ["::1", "0:0:0:0"],
  [undefined, ""],
])("%s holds its places as %s", (address, holder) => {
  expect(clientKeyOf(address)).toBe(holder);
});
