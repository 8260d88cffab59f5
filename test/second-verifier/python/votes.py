"""Votes: each against its batch and its record, and those of a record together."""

from functools import cached_property

from documents import CLOCK_SKEW_MS, Json, millis, parse, require, require_distinct
from envelopes import Envelope
from tlog import Tree, leaf_hash
from trust import Statement, Trust

MAX_RESULT_BYTES = 65_536
TIMEOUT_CLASSES = ("dns_timeout", "connect_timeout", "read_timeout")
TIMEOUT_SLACK_MS = 100


def match_proofs(records: list[Statement], proofs: list[Json]) -> dict[tuple[str, int], Json]:
    """Returns the bundle's votes by the batch and index that the records name them by."""
    places = dict.fromkeys(
        (named["batch"], named["index"]) for record in records for named in record.says["votes"]
    )
    indexes = [proof["index"] for proof in proofs]
    require(indexes == [index for _, index in places], "not the votes that the records name")
    return dict(zip(places, proofs))


class Vote:
    """A vote that a record names, in a batch that a vote key of the record's ring has signed."""

    def __init__(self, record: Statement, named: Json, proof: Json) -> None:
        self.record, self.named, self._proof = record, named, proof
        self._leaf: bytes = proof["leaf"].encode()
        self._rounds = [one for one in record.says["rounds"] if one["round"] == named["round"]]
        self.batch = Envelope(proof["batch"], "Batch")
        header = self.batch.body
        self.key = record.ring.signer_of(self.batch, "agent-vote", header["sealedAt"])
        require(header["network"] == record.ring.body["network"], "batch of another network")
        require(header["agent"] == self.key["agent"], "batch of another agent")

    @cached_property
    def result(self) -> Json:
        require(len(self._leaf) <= MAX_RESULT_BYTES, "the result is too large")
        return parse(self._leaf, "Result")

    @property
    def started_at(self) -> int:
        return millis(self.result["startedAt"])

    @property
    def sealed_at(self) -> int:
        return millis(self.batch.body["sealedAt"])

    def check_inclusion(self) -> None:
        require(self.batch.digest == self.named["batch"], "another batch")
        require(leaf_hash(self._leaf).hex() == self.named["leaf"], "another result")
        tree = Tree(self.batch.body["size"], bytes.fromhex(self.batch.body["root"]))
        tree.require_leaf(self._leaf, self.named["index"], self._proof["proof"])

    def check_binding(self, definition: Json) -> None:
        for field in ("agent", "region"):
            require(self.result[field] == self.key[field] == self.named[field], f"another {field}")
        expected = {
            "network": self.record.says["network"],
            "monitor": self.record.says["monitor"],
            "check": self.record.subject["digest"]["sha256"],
            "round": self.named["round"],
            "outcome": self.named["vote"],
            "final": True,
        }
        for field, value in expected.items():
            require(self.result[field] == value, f"the result's {field} is not {value}")
        require(self._rounds, "the round is not one of the record's")
        if self.result["v"] == 2 and self.result["outcome"] == "down":
            require(_had_its_time(self.result, definition), "down before the whole timeout")

    def check_freshness(self) -> None:
        start = millis(self._rounds[0]["openedAt"]) - CLOCK_SKEW_MS
        end = millis(self._rounds[0]["closedAt"]) + CLOCK_SKEW_MS
        for time in (self.started_at, self.sealed_at):
            require(start <= time <= end, "made outside its round")


def check_order(records: list[Statement], votes: list[Vote]) -> None:
    predecessors: dict[str, Vote] = {}
    closed_at = ""
    for record in records:
        own = [vote for vote in votes if vote.record is record and vote.key["region"] != "push"]
        if not own:
            continue
        is_set_back = any(one["openedAt"] < closed_at for one in record.says["rounds"])
        pairs = [(old, vote) for vote in own if (old := predecessors.get(vote.key["kid"]))]
        require(pairs or not is_set_back, "nothing shows the order of the records")
        for old, vote in pairs:
            is_later = not is_set_back and vote.started_at >= old.started_at
            require(vote.batch.body["seq"] > old.batch.body["seq"] or is_later, "an earlier vote")
        for vote in sorted(own, key=lambda one: one.started_at):
            predecessors[vote.key["kid"]] = vote
        closed_at = record.says["rounds"][-1]["closedAt"]


def _had_its_time(result: Json, definition: Json) -> bool:
    def lasted(part: Json, timeout_ms: int) -> bool:
        return bool(part["phases"]["totalUs"] >= (timeout_ms - TIMEOUT_SLACK_MS) * 1000)

    timed_out = result["failure"] is not None and result["failure"]["class"] in TIMEOUT_CLASSES
    if result["timeoutMs"] < definition["timeoutMs"]:
        return not timed_out and result["phases"]["totalUs"] < result["timeoutMs"] * 1000
    if not timed_out or definition["type"] == "icmp":
        return True
    if definition["type"] != "journey":
        return lasted(result, definition["timeoutMs"])
    return lasted(result, definition["journey"]["budgetMs"]) or any(
        step["outcome"] == "down" and lasted(step, planned["timeoutMs"])
        for step, planned in zip(result.get("steps", []), definition["journey"]["steps"])
    )


def check_distinct(record: Statement) -> None:
    require_distinct([one["round"] for one in record.says["rounds"]], "round")
    # A key has one agent and an agent one region, so regions stand for all three.
    require_distinct([(one["round"], one["region"]) for one in record.says["votes"]], "vote")
    relayed = record.says.get("relayed", [])
    require_distinct([(one["round"], one["region"]) for one in relayed], "relayed vote")
    for one in relayed:
        require(one["round"] in [each["round"] for each in record.says["rounds"]], "another round")
        for field in ("region", "group"):
            taken = [member[field] for member in record.says["members"]]
            require(one[field] not in taken, f"a relayed vote has a member's {field}")


def check_members(record: Statement, definition: Json) -> None:
    regions = [member["region"] for member in record.says["members"]]
    require_distinct(regions, "member")
    for member in record.says["members"]:
        require(record.ring.group_of.get(member["region"]) == member["group"], "wrong group")
    require(all(one["region"] in regions for one in record.says["votes"]), "a voter is no member")
    require("push" not in regions or definition["type"] == "heartbeat", "push is a member")


def check_vouched(record: Statement, votes: list[Vote], trust: Trust) -> None:
    if not trust.newest.is_witnessed or "voters" in trust.newest.delegation:
        return
    kids = {key["kid"] for ring in trust.rings if ring.is_signed_by_root for key in ring.keys}
    for one in record.says["rounds"]:
        opinion = "down" if one["verdict"] in ("down", "partial") else "up"
        keys = [
            vote.key
            for vote in votes
            if (vote.named["round"], vote.named["vote"]) == (one["round"], opinion)
            and vote.key["region"] != "push"
        ]
        vouched = {key["group"] for key in keys if key["kid"] in kids}
        others = {key["group"] for key in keys} - vouched
        require(len(others) <= len(vouched), "a verdict rests on the coordinator's word")
