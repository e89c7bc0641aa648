"""A worker for Steppe that needs only the standard library. engine/docs/embed/protocol.md has its numbered rules.

One thread owns the state of a Worker. Calls and tasks run on threads of their own, and report through a queue.
"""

import base64
import http.client
import json
import logging
import queue
import signal
import ssl
import threading
import time
import traceback
import uuid

log = logging.getLogger("steppe")

PATH = "/v1/worker/exchange"
RESPONSE_MAX_BYTES = 64 << 20
RESULT_MAX_BYTES = 48 << 10
ENDS_MAX_BYTES = 1 << 20
MESSAGE_MAX_CHARS = 1000
FAREWELL_SECONDS = 10
NEVER = float("inf")


class Stopped(Exception):
    """Raised inside a task that must stop."""


class PermanentFailure(Exception):
    """A handler raises it if another attempt would fail too."""


class Client:
    """Makes the call at one of several addresses, each HOST:PORT. Without authorities it speaks only to loopback."""

    def __init__(self, addresses, authorities, token):
        if not addresses:
            raise ValueError("a worker needs the address of at least one engine")
        for address in addresses:
            if not authorities and address.rpartition(":")[0] not in ("localhost", "127.0.0.1", "[::1]"):
                raise ValueError(f"an engine is at {address}, and connections beyond this machine need TLS")
        self._addresses = list(addresses)
        self._idle = {address: [] for address in addresses}
        self._headers = {"Content-Type": "application/json"}
        if token:
            self._headers["Authorization"] = "Bearer " + token.strip()
        self._tls = None
        if authorities:
            self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            self._tls.minimum_version = ssl.TLSVersion.TLSv1_3
            self._tls.check_hostname = False  # The URI in the certificate says who the peer is.
            self._tls.load_verify_locations(authorities)

    def exchange(self, turn, request, timeout):
        """Calls the address whose turn it is, and blocks. A failure is returned as a busy response."""
        address = self._addresses[turn % len(self._addresses)]
        connection = None
        try:
            connection = self._connection(address, timeout)
            connection.request("POST", PATH, json.dumps(request).encode(), self._headers)
            reply = connection.getresponse()
            body = reply.read(RESPONSE_MAX_BYTES)
            if reply.isclosed() and not reply.will_close:
                self._idle[address].append(connection)
                connection = None
            if reply.getheader("Content-Type", "").startswith("application/json"):
                response = json.loads(body)
                if isinstance(response, dict) and response.get("version") == 1:
                    return response
            return {
                "status": "refused" if reply.status in (403, 413) else "busy",
                "message": f"{address} responds with {reply.status}: {body[:200].decode(errors='replace')}",
            }
        except (OSError, http.client.HTTPException, ValueError) as fault:
            return {"status": "busy", "message": f"the call of {address} has failed: {fault!r}"}
        finally:
            if connection:
                connection.close()

    def _connection(self, address, timeout):
        try:
            connection = self._idle[address].pop()
        except IndexError:
            connection = self._connect(address, timeout)
        connection.sock.settimeout(timeout)
        return connection

    def _connect(self, address, timeout):
        if self._tls:
            connection = http.client.HTTPSConnection(address, timeout=timeout, context=self._tls)
        else:
            connection = http.client.HTTPConnection(address, timeout=timeout)
        connection.connect()
        connection.auto_open = False  # A connection that opened by itself would skip the check below.
        if self._tls and not _names_server(connection.sock.getpeercert()):
            connection.close()
            raise ssl.SSLError("the peer's certificate names no server")
        return connection


def _names_server(certificate):
    """Whether it has exactly one URI sched://CLUSTER/REGION/server[/N]. Nobody else may learn the token."""
    names = certificate.get("subjectAltName", ())
    uris = [name for kind, name in names if kind == "URI" and name.startswith("sched://")]
    return len(uris) == 1 and uris[0].split("/")[4:5] == ["server"]


def _decode(payload):
    return payload.encode() if isinstance(payload, str) else base64.b64decode(payload["base64"])


class Task:
    """What a handler gets. It must end soon once `stopped` is set, since a thread cannot be interrupted."""

    def __init__(self, start):
        self.start = start
        self.id = start["id"]
        self.name = start["name"]
        self.attempt = start["attempt"]
        self.fence = int(start["fence"])
        self.input = _decode(start.get("input", ""))
        self.awaited = {task["name"]: _decode(task["result"]) for task in start.get("awaited", [])}
        self.progress = ""  # A handler may set it; it travels with the next call.
        self.stopped = threading.Event()
        self.stop_reason = ""

    def sleep(self, seconds):
        if self.stopped.wait(seconds):
            raise Stopped()

    def silence_max(self, lease):
        """How long it may run without an accepted call, in seconds."""
        stop_after = self.start.get("stopAfterMs", 0) / 1000
        return min(lease, stop_after) if stop_after else lease + self.start.get("lostAfterMs", 0) / 1000


class Worker:
    """Runs the tasks of one node.

    `handlers` maps names to functions that take a Task, and return text, bytes or None. `run_job` is such a function
    for the work of batch jobs. After SIGTERM, running tasks have `leave_seconds` to end.
    """

    def __init__(self, node_id, node, client, handlers, run_job=None, leave_seconds=30):
        attributes = {"handler." + name: "1" for name in handlers}
        if not run_job:
            attributes["driver.handler"] = "1"  # A node that names no driver would get every job.
        self._node = {**node, "attributes": {**node.get("attributes", {}), **attributes}}
        self._identity = {"version": 1, "nodeId": node_id, "session": str(uuid.uuid4())}
        self._client = client
        self._handlers = {**handlers, "": run_job}
        self._leave_seconds = leave_seconds
        self._events = queue.SimpleQueue()
        self._running = {}
        self._ended = {}
        self._index = 0
        self._is_open = False
        self._contact = 0  # when the last accepted call was sent
        self._lease = 6
        self._call = None  # the newest request, while it is unanswered
        self._due = 0  # when that call is given up; without one, when the next is sent
        self._turn = 0
        self._pause = 0
        self._has_news = False
        self._stop_time = NEVER  # when a leaving worker stops its tasks
        self._is_closed = False
        self._fault = None

    def run(self):
        """Returns when the worker has left. Raises RuntimeError if it was refused, or another has taken its node."""
        if threading.current_thread() is threading.main_thread():
            signal.signal(signal.SIGTERM, lambda *_: self.leave())
        while not self._is_over():
            now = time.monotonic()
            wake = min(self._stop_lapsed(now), now + 0.5)
            if not self._fault:
                if now >= self._due or (self._has_news and self._call and self._call["waitMs"]):  # rule 1
                    self._send(now)
                wake = min(wake, self._due)
            try:
                self._events.get(timeout=max(0, wake - now))()
                while True:
                    self._events.get_nowait()()
            except queue.Empty:
                pass
        if self._fault:
            raise RuntimeError(self._fault)

    def leave(self):
        """Takes no more work. May be called from any thread, and from a signal handler."""
        self._events.put(self._begin_leaving)

    def _begin_leaving(self):
        self._stop_time = min(self._stop_time, time.monotonic() + self._leave_seconds)
        self._is_closed |= self._index == 0  # Only a request with an index opens a session.
        self._has_news = True

    def _is_over(self):  # rule 7
        if self._running:
            return False
        is_stored = self._is_closed and not (self._ended and self._is_open)
        return bool(self._fault) or is_stored or time.monotonic() >= self._stop_time + FAREWELL_SECONDS

    def _stop_lapsed(self, now):  # rule 4
        """Stops the tasks whose time is over, and returns when the next one's is."""
        wake = NEVER
        for task in self._running.values():
            lapse = self._contact + task.silence_max(self._lease)
            if now >= lapse:
                self._stop(task, "the lease of its worker ended")
            elif now >= self._stop_time:
                self._stop(task, "its worker has left")
            else:
                wake = min(wake, lapse, self._stop_time)
        return wake

    def _send(self, now):  # rule 5
        if self._call and now >= self._due:
            self._move_on("gets no response in time")
        is_leaving = self._stop_time != NEVER
        sixth = min(self._lease / 6, 10)
        may_wait = self._is_open and not self._ended and not self._pause and is_leaving == self._is_closed
        wait = sixth if may_wait else 0
        request = {
            **self._identity,
            "index": str(self._index),
            **({} if self._is_open else {"node": self._node}),
            "reports": self._reports(),
            "waitMs": int(wait * 1000),
            "leaving": is_leaving,
        }
        timeout = wait + 2 * sixth
        self._call, self._due, self._has_news = request, now + timeout, False

        def call(turn):
            response = self._client.exchange(turn, request, timeout)
            self._events.put(lambda: self._on_response(request, now, response))

        threading.Thread(target=call, args=(self._turn,), daemon=True).start()

    def _reports(self):  # rule 2
        reports, size = [], 0
        for end in self._ended.values():
            reports.append(end if size < ENDS_MAX_BYTES else {"id": end["id"], "stopping": True})
            size += len(json.dumps(end))
        for task in self._running.values():
            progress = str(task.progress)[:MESSAGE_MAX_CHARS]
            reports.append({"id": task.id, "progress": progress, "stopping": task.stopped.is_set()})
        return reports

    def _on_response(self, request, sent, response):
        if request is not self._call:  # rule 1
            return
        self._call, self._due = None, 0
        status, message = response["status"], response.get("message", "")
        if status == "accepted":
            self._on_accepted(request, sent, response)
        elif status == "no-session":
            self._index, self._is_open, self._is_closed = int(response["index"]), False, request["leaving"]
            self._stop_all("its node was removed")
        elif status == "busy":
            self._move_on("reaches no engine: " + message)
        else:
            self._fault = f"the worker of node {self._identity['nodeId']} ends: {message}"
            self._stop_all(message)

    def _on_accepted(self, request, sent, response):
        now = time.monotonic()
        self._stop_lapsed(now)  # A renewal does not revive what has lapsed meanwhile.
        self._index, self._is_open = max(self._index, int(response["index"])), True
        self._contact, self._lease = sent, response["leaseMs"] / 1000
        if response["stored"]:
            self._pause = 0
            self._is_closed |= request["leaving"]
            for report in request["reports"]:
                if "outcome" in report:
                    del self._ended[report["id"]]
        else:
            self._move_on("keeps its lease, but its news is not stored: " + response.get("message", ""))
        if response.get("unknown"):
            log.warning("the engine does not know %s", response["unknown"])
        for work_id in response["stop"]:  # rule 3
            if work_id in self._running:
                self._stop(self._running[work_id], "")
            else:
                self._ended.setdefault(work_id, {"id": work_id, "outcome": "lost"})
        if now < sent + self._lease and self._stop_time == NEVER:  # Otherwise the engine offers it, or takes it back.
            for start in response["start"]:
                task = self._running[start["id"]] = Task(start)
                threading.Thread(target=self._run_task, args=(task,), daemon=True).start()

    def _move_on(self, trouble):  # rule 6
        self._turn += 1
        before, longest = self._pause, min(self._lease / 6, 1)
        self._pause = min(max(0.02, 2 * before), longest)
        self._due = time.monotonic() + self._pause
        log.log(logging.WARNING if before < self._pause == longest else logging.DEBUG, "the worker %s", trouble)

    def _stop_all(self, reason):
        for task in self._running.values():
            self._stop(task, reason)

    @staticmethod
    def _stop(task, reason):
        if not task.stopped.is_set():
            task.stop_reason = reason
            task.stopped.set()

    def _run_task(self, task):
        """Runs on a thread of its own. Whatever the handler raises, the worker learns of the end."""
        end = {"outcome": "failed", "message": "its failure cannot be described"}
        try:
            end = {"outcome": "succeeded", "result": {"base64": base64.b64encode(self._handle(task)).decode()}}
        except BaseException as failure:
            if not task.stopped.is_set():
                log.exception("%s has failed", task.name)
            message = traceback.format_exception_only(type(failure), failure)[-1].strip()[:MESSAGE_MAX_CHARS]
            end = {"outcome": "failed", "message": message, "permanent": isinstance(failure, PermanentFailure)}
        finally:
            self._events.put(lambda: self._on_end(task, end))

    def _handle(self, task):
        handler = self._handlers.get(task.start.get("handler", ""))
        if handler is None or task.start.get("service"):
            raise LookupError(f"this worker cannot run {task.name}")
        result = handler(task)
        result = b"" if result is None else result.encode() if isinstance(result, str) else result
        if len(result) > RESULT_MAX_BYTES:
            raise PermanentFailure(f"the result has {len(result)} bytes, and may have {RESULT_MAX_BYTES}")
        return result

    def _on_end(self, task, end):
        if task.stopped.is_set():  # rule 3
            end = {"outcome": "lost", "message": task.stop_reason}
        del self._running[task.id]
        self._ended[task.id] = {"id": task.id, **end}
        self._has_news = True
