"""The protocol half of an adapter in Python. It knows no library: copy it as it is.

Write a subclass of `Server`, and call `serve`. See docs/adapters.md.
"""
import hashlib
import inspect
import json
import sys
import traceback


class Server:
    """One server of the library with its disk. `serve` calls `YourServer(name, voters, pre_vote)`.

    Define `view()`, and a method for each kind of event that you support:

        on_message(sender, message)   on_timeout()        on_propose(command)
        on_heartbeat()                on_crash(at)        on_disconnect(peer)
        on_snapshot()                 on_read(read)       on_configure(voters, learners)

    For the feature "digest", define `state()`: plain data that covers all beyond the view.
    """

    outputs = None

    def emit(self, to, message):
        """Sends `message`: a dict with a string "kind", of which JSON keeps everything."""
        self._output("sent", []).append({"to": to, "message": message})

    def answer_read(self, read):
        self._output("reads", []).append(read)

    def note_restart(self):
        """The server has crashed at a write."""
        self._output("restarted", True)

    def after_event(self):
        """Runs the library until it is idle, if an event does not."""

    def _output(self, field, initial):
        self.outputs = self.outputs or {}
        return self.outputs.setdefault(field, initial)


def _take(server, event):
    server.outputs = None
    fields = {"sender" if key == "from" else key: value for key, value in event.items()}
    getattr(server, "on_" + fields.pop("kind"))(**fields)
    server.after_event()


def _answer(server, request):
    try:
        for event in request["events"]:
            _take(server, event)
    except Exception as error:
        # An exception in the adapter's own files must not count against the library.
        place = traceback.extract_tb(error.__traceback__)[-1].filename
        if place in (__file__, inspect.getfile(type(server))):
            raise
        return {"panic": repr(error)}
    reply = {"sent": [], **(server.outputs or {}), "view": server.view()}
    server.outputs = None
    if request["digest"]:
        reply["digest"] = hashlib.sha1(repr(server.state()).encode()).hexdigest()
    return reply


def serve(server_class, *, name, network, supports):
    """Answers requests until the input ends. What the library prints goes to standard error."""
    output, sys.stdout = sys.stdout, sys.stderr

    def say(line):
        print(json.dumps(line), file=output, flush=True)

    say({"protocol": 1, "name": name, "network": network, "supports": supports})
    servers = {}
    for line in sys.stdin:
        request = json.loads(line)
        server, start = request["server"], request.get("start")
        if start is not None:
            servers[server] = server_class(server, start["voters"], start["preVote"])
        say({"id": request["id"], **_answer(servers[server], request)})
