"""An adapter for PySyncObj 0.3.11: quorate check --adapter 'python3 pysyncobj_adapter.py'

The clock stands still, the transport is a list, and the journal survives a crash.
quorate_adapter.py is the other half, which speaks the protocol.
"""
import pickle
from types import SimpleNamespace

import pysyncobj.syncobj as library
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node
from pysyncobj.transport import Transport
from pysyncobj.version import VERSION

import quorate_adapter

library.monotonicTime = lambda: 1.0
library.random = SimpleNamespace(random=lambda: 0.5)
library.createPoller = lambda kind: SimpleNamespace(poll=lambda seconds: None)
CONF = library.SyncObjConf(autoTick=False)


class Machine(library.SyncObj):
    def __dir__(self):
        # The constructor inspects every attribute, which would take most of a replay.
        return ["put", "put_v0"]

    @library.replicated
    def put(self, command):
        self.applied.append(command)


class Server(quorate_adapter.Server, Transport):
    def __init__(self, name, voters, _pre_vote):
        super().__init__(None, None, None)
        self.name = name
        self.peers = [Node(voter) for voter in voters if voter != name]
        self.journal = MemoryJournal()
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
        self.emit(node.id, fields)
        return True

    def on_message(self, sender, message):
        fields = {"type" if key == "kind" else key: value for key, value in message.items()}
        if "entries" in fields:
            fields["entries"] = [(bytes.fromhex(data), *rest) for data, *rest in fields["entries"]]
        self._onMessageReceived(Node(sender), fields)

    def on_timeout(self):
        self.machine._SyncObj__raftElectionDeadline = 0

    def on_heartbeat(self):
        self.machine._SyncObj__newAppendEntriesTime = 0

    def on_propose(self, command):
        # The leader appends in one tick, and sends when its timer next fires.
        self.machine.put(command)
        self.machine.doTick()
        self.on_heartbeat()

    def on_disconnect(self, peer):
        self._onNodeDisconnected(Node(peer))
        self._onNodeConnected(Node(peer))

    def on_crash(self, at):
        self.start()

    def after_event(self):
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

    def state(self):
        return plain([vars(self.machine), vars(self.journal)])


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


if __name__ == "__main__":
    quorate_adapter.serve(
        Server,
        name=f"PySyncObj {VERSION}",
        network="fifo",  # The library counts on TCP.
        supports=["digest", "symmetry", "heartbeat", "crash", "disconnect"],
    )
