"""The handlers of Films.java in Python. The arguments and WORKER_TOKEN are those of RemoteWorker.java."""

import datetime
import os
import random
import sys

from steppe_worker import Client, Worker


def record(event, task):
    now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    os.write(sys.stdout.fileno(), f"{now} {event} {task.input.decode()} {task.fence}\n".encode())


def work(task, seconds):
    record("start", task)
    try:
        task.sleep(seconds)
        record("done", task)
        return task.input + b"(" + b",".join(task.awaited.values()) + b")"
    finally:
        record("end", task)


def brief(task):
    return work(task, random.uniform(0, 0.3))


if __name__ == "__main__":
    node_id, authorities, *addresses = sys.argv[1:]
    node = {"datacenter": "dc1", "cpuMhz": 2500, "memoryMb": 16384, "diskMb": 102400, "amounts": {"channels": 1}}
    handlers = {"fetch": brief, "render": brief, "publish": brief, "watch": lambda task: work(task, 86400)}
    Worker(node_id, node, Client(addresses, authorities, os.environ["WORKER_TOKEN"]), handlers).run()
