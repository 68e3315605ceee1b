"""A Raft that elects and replicates, for `raft-sim peers --exec "python3 raft.py"`.

docs/peer-protocol.md explains the questions and the answers.
"""

import itertools
import json
import random
import sys
from typing import Any

Json = dict[str, Any]
events: list[Json] = []  # of the next answer
network: dict[int, Json] = {}  # message bodies by id
disks: dict[int, str] = {}
ids = itertools.count(1)


class Peer:
    def __init__(self, me: int, size: int) -> None:
        self.me, self.size, self.others = me, size, [p for p in range(size) if p != me]
        # The log has [term, command] at each index, and a dummy at 0.
        self.term, self.vote, self.log = json.loads(disks.get(me, '[0, -1, [[0, ""]]]'))
        self.role, self.commit, self.timer = "follower", 0, random.randint(5, 10)
        self.save()
        self.report("log", after=0, entries=self.log[1:])

    def report(self, do: str, **fields: Any) -> None:
        events.append({"peer": self.me, "do": do, **fields})

    def save(self) -> None:
        disks[self.me] = json.dumps([self.term, -1, self.log])
        self.report("state", term=self.term, role=self.role, vote=self.vote, commit=self.commit)

    def send(self, to: int, kind: str, body: Any = None, **fields: Any) -> None:
        fields.update(id=next(ids), to=to, type=kind, term=self.term)
        network[fields["id"]] = {"from": self.me, "body": body, **fields}
        self.report("send", **fields)

    def write(self, after: int, entries: list[Any]) -> None:
        self.log[after + 1 :] = entries
        self.report("log", after=after, entries=entries)
        self.save()

    def commit_to(self, index: int) -> None:
        while self.commit < index:
            self.commit += 1
            self.report("state", commit=self.commit)
            self.report("apply", index=self.commit, command=self.log[self.commit][1])

    def tick(self) -> None:
        self.timer -= 1
        if self.role == "leader":
            for to in self.others:
                at = self.before[to]
                body, known = self.log[at + 1 :], {"index": at, "log_term": self.log[at][0]}
                self.send(to, "append", body, entries=len(body), commit=self.commit, **known)
        elif self.timer <= 0:
            self.term, self.role, self.vote = self.term + 1, "candidate", self.me
            self.votes, self.timer = {self.me}, random.randint(5, 10)
            self.save()
            for to in self.others:
                self.send(to, "vote", index=len(self.log) - 1, log_term=self.log[-1][0])

    def receive(self, m: Json) -> None:
        if m["term"] > self.term:
            self.term, self.role, self.vote = m["term"], "follower", -1
            self.save()
        if m["term"] == self.term:
            getattr(self, "on_" + m["type"])(m)

    def on_vote(self, m: Json) -> None:
        up_to_date = (m["log_term"], m["index"]) >= (self.log[-1][0], len(self.log) - 1)
        granted = up_to_date and self.vote in (-1, m["from"])
        if granted:
            self.vote, self.timer = m["from"], random.randint(5, 10)
            self.save()
        self.send(m["from"], "vote_response", reject=not granted)

    def on_vote_response(self, m: Json) -> None:
        if self.role == "candidate" and not m["reject"]:
            self.votes.add(m["from"])
            if len(self.votes) > self.size // 2:
                self.role, self.match = "leader", [0] * self.size
                self.before: list[int] = [len(self.log) - 1] * self.size  # nextIndex - 1
                self.save()

    def on_append(self, m: Json) -> None:
        self.role, self.timer = "follower", random.randint(5, 10)
        self.save()
        at, last = m["index"], m["index"] + m["entries"]
        if at >= len(self.log) or self.log[at][0] != m["log_term"]:
            return self.send(m["from"], "append_response", reject=True)
        if self.log[at + 1 : last + 1] != m["body"]:  # a late append must not shorten the log
            self.write(at, m["body"])
        self.commit_to(min(m["commit"], last))
        self.send(m["from"], "append_response", reject=False, index=last)

    def on_append_response(self, m: Json) -> None:
        if self.role == "leader":
            self.match[self.me], sender = len(self.log) - 1, m["from"]
            self.before[sender] = self.match[sender] = max(self.match[sender], m.get("index", 0))
            on_majority = sorted(self.match)[(self.size - 1) // 2]
            if self.log[on_majority][0] == self.term:
                self.commit_to(on_majority)


peers: dict[int, Peer] = {}
for line in sys.stdin:
    q = json.loads(line)
    answer: Json = {"answer": q["ask"], "events": events}
    if q["do"] == "hello":
        random.seed(q["seed"])
        size = q["peers"]
        answer.update(protocol=1, peers=list(range(size)), tick_us=100_000, made_by="raft.py")
    elif q["do"] == "start":  # after `crash`, only the disk is left
        peers[q["peer"]] = Peer(q["peer"], size)
    elif q["do"] == "tick":
        peers[q["peer"]].tick()
    elif q["do"] == "deliver":
        peers[q["peer"]].receive(network[q["id"]])
    elif q["do"] == "propose" and (peer := peers[q["peer"]]).role == "leader":
        peer.write(len(peer.log) - 1, [[peer.term, q["command"]]])
    print(json.dumps(answer), flush=True)
    events.clear()
