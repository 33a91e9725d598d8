"""An adapter for PySyncObj 0.3.11: quorate check --adapter 'python3 pysyncobj_adapter.py'

The clock stands still, the transport is a list, and the journal survives a crash.
"""
import hashlib
import json
import pickle
import sys
import traceback
from types import SimpleNamespace

import pysyncobj.syncobj as library
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node
from pysyncobj.transport import Transport
from pysyncobj.version import VERSION

library.monotonicTime = lambda: 1.0
library.random = SimpleNamespace(random=lambda: 0.5)
library.createPoller = lambda kind: SimpleNamespace(poll=lambda seconds: None)
CONF = library.SyncObjConf(autoTick=False)

GREETING = {
    "protocol": 1,
    "name": f"PySyncObj {VERSION}",
    "network": "fifo",  # The library counts on TCP.
    "supports": ["digest", "symmetry", "heartbeat", "crash", "disconnect"],
}


class Machine(library.SyncObj):
    def __dir__(self):
        # The constructor inspects every attribute, which would take most of a replay.
        return ["put", "put_v0"]

    @library.replicated
    def put(self, command):
        self.applied.append(command)


class Server(Transport):
    def __init__(self, name, voters):
        super().__init__(None, None, None)
        self.name = name
        self.peers = [Node(voter) for voter in voters if voter != name]
        self.journal = MemoryJournal()
        self.sent = []
        self.start()

    def start(self):
        library.createJournal = lambda file: self.journal
        self.machine = Machine(Node(self.name), self.peers, CONF, transport=self, nodeClass=Node)
        self.machine.applied = []
        for peer in self.peers:
            self._onNodeConnected(peer)
        self.machine.doTick()

    def send(self, node, message):
        fields = {"kind" if key == "type" else key: value for key, value in message.items()}
        if "entries" in fields:
            fields["entries"] = [[data.hex(), *rest] for data, *rest in fields["entries"]]
        self.sent.append({"to": node.id, "message": fields})
        return True

    def receive(self, sender, fields):
        message = {"type" if key == "kind" else key: value for key, value in fields.items()}
        if "entries" in message:
            message["entries"] = [(bytes.fromhex(data), *rest) for data, *rest in fields["entries"]]
        self._onMessageReceived(Node(sender), message)

    def take(self, event):
        self.sent = []
        kind = event["kind"]
        if kind == "timeout":
            self.machine._SyncObj__raftElectionDeadline = 0
        elif kind == "heartbeat":
            self.machine._SyncObj__newAppendEntriesTime = 0
        elif kind == "propose":
            # The leader appends in one tick, and sends when its timer next fires.
            self.machine.put(event["command"])
            self.machine.doTick()
            self.machine._SyncObj__newAppendEntriesTime = 0
        elif kind == "message":
            self.receive(event["from"], event["message"])
        elif kind == "disconnect":
            self._onNodeDisconnected(Node(event["peer"]))
            self._onNodeConnected(Node(event["peer"]))
        elif kind == "crash":
            self.start()
        else:
            sys.exit(f"unknown event {kind}")
        self.machine.doTick()

    def view(self):
        def field(name):
            return getattr(self.machine, "_SyncObj__" + name)

        def command(data):
            return pickle.loads(data[1:])[1][0] if data[1:] else None

        # Every journal begins with a placeholder at index 1. Views count from the entry after it.
        return {
            "term": field("raftCurrentTerm"),
            "vote": field("votedForNodeId"),
            "role": ["follower", "candidate", "leader"][field("raftState")],
            "log": [{"term": term, "command": command(data)} for data, _, term in self.journal[1:]],
            "commit": field("raftCommitIndex") - 1,
            "applied": self.machine.applied,
        }

    def digest(self):
        state = [vars(self.machine), vars(self.journal)]
        return hashlib.sha1(repr(plain(state)).encode()).hexdigest()


def plain(value):
    """All data that `value` holds. Other objects, such as locks and callbacks, count as equal."""
    if value is None or type(value) in (bool, int, float, str, bytes):
        return value
    if isinstance(value, Node):
        return value.id
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, set):
        return sorted(map(str, value))
    if isinstance(value, dict):
        return sorted((str(key), plain(item)) for key, item in value.items())
    return None


def answer(servers, request):
    name = request["server"]
    if "start" in request:
        servers[name] = Server(name, request["start"]["voters"])
    server = servers[name]
    try:
        for event in request["events"]:
            server.take(event)
    except Exception as error:
        # An exception in this file is the adapter's own, and must not count against the library.
        if traceback.extract_tb(error.__traceback__)[-1].filename == __file__:
            raise
        return {"panic": repr(error)}
    reply = {"sent": server.sent, "view": server.view()}
    return {**reply, "digest": server.digest()} if request["digest"] else reply


def main():
    print(json.dumps(GREETING), flush=True)
    servers = {}
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **answer(servers, request)}), flush=True)


if __name__ == "__main__":
    main()
