"""Checks, in order. Each generator yields the code of a check, and then makes that check."""

from collections.abc import Iterator

import quorum
import records
import votes
from bounds import Bounded, Step, bound
from continuity import may_be_lost, witnessable_from
from documents import CLOCK_SKEW_MS, Json, parse_file, require, sha256
from envelopes import Envelope
from formats import is_format_5, is_format_6
from strictness import MAX_WITNESS_DELAY_MS, check_strict
from tlog import Note, Proof
from trust import Statement, Trust, check_timestamps


def check_bundle(data: bytes, root: Json) -> Iterator[str]:
    yield "bundle.format"
    file = parse_file(data, "Bundle")
    version = 6 if is_format_6(file) else 5 if is_format_5(file, "Bundle") else format_of(file)
    version = 7 if has_setting_of_7(file["definitions"]) else version
    require(file["mediaType"].endswith(f".v{version}+json"), "wrong media type")
    yield "keyring.chain"
    trust = Trust(file["keyrings"], root)
    yield "keyring.witnessed"
    trust.check_succession(file.get("keyringProofs"))
    yield "record.signature"
    incident = Incident(file, trust)
    yield from incident.checks()
    yield "keyring.strict"
    check_strict(file, root, trust, incident.newest)


def has_setting_of_7(part: object) -> bool:
    if isinstance(part, list):
        return any(map(has_setting_of_7, part))
    if not isinstance(part, dict):
        return False
    if part.get("onlyHttp1") is True or part.get("plainHello") is True:
        return True
    is_request = isinstance(part.get("followRedirects"), bool)
    if is_request and part.get("method") in ("PROPFIND", "REPORT", "SEARCH", "QUERY"):
        return True
    is_asserted = part.get("subject") == "tls.keyExchange" and "op" in part
    return is_asserted or has_setting_of_7(list(part.values()))


def format_of(file: Json) -> int:
    if "rules" in file or "timestamps" in file:
        return 4
    if any(one["type"] in ("journey", "plugin") for one in file.get("definitions", [])):
        return 3
    return 2 if "keyringProofs" in file else 1


class Incident:
    """An incident whose records are signed. `checks` makes all checks after that one."""

    def __init__(self, file: Json, trust: Trust) -> None:
        self.file, self._trust = file, trust
        envelopes = [*file["chain"], file["incident"]]
        self.records = [Statement(one, "IncidentStatement", trust.rings) for one in envelopes]
        self.first, self.newest = self.records[0], self.records[-1]
        self._definitions: dict[Statement, Json] = {}
        self.votes: list[votes.Vote] = []
        self._existed_by: int | None = None

    def checks(self) -> Iterator[str]:
        yield from self._record_checks()
        yield from self._vote_checks()
        yield "quorum.verdict"
        self._decide_again()
        yield from self._log_checks() if self.newest.ring.has_log else self._checks_without_log()
        yield "time.opened"
        self._check_opening()
        yield "record.rule"
        records.check_rules(self.records, self.file.get("rules", []), self._trust)
        yield "time.authority"
        check_timestamps(self.file.get("timestamps", []), [self.first, self.newest])

    def bounded(self) -> Bounded:
        """Only after `checks`. `time.bounds` is not among them: by default it refuses nothing."""
        steps = [
            Step(record.says, [vote.result for vote in self._cast_in(record)], check["timeoutMs"])
            for record, check in self._definitions.items()
        ]
        return bound(steps, self._existed_by)

    def _record_checks(self) -> Iterator[str]:
        yield "keyring.expiry"
        for record in self.records:
            self._trust.check_in_force(record)
        yield "record.chain"
        records.check_chain(self.records)
        yield "record.subject"
        matched = records.match_definitions(self.records, self.file["definitions"])
        self._definitions = dict(zip(self.records, matched))
        yield "record.times"
        records.check_times(self.records)

    def _vote_checks(self) -> Iterator[str]:
        decided = [record for record in self.records if record.says["step"] != "amend"]
        yield "votes.complete"
        proofs = votes.match_proofs(self.records, self.file["votes"])
        yield "votes.signature"
        self.votes = [
            votes.Vote(record, named, proofs[named["batch"], named["index"]])
            for record in self.records
            for named in record.says["votes"]
        ]
        yield "votes.inclusion"
        for vote in self.votes:
            vote.check_inclusion()
        yield "votes.binding"
        for vote in self.votes:
            vote.check_binding(self._definitions[vote.record])
        yield "votes.freshness"
        for vote in self.votes:
            vote.check_freshness()
        votes.check_order(self.records, self.votes)
        yield "votes.distinct"
        for record in self.records:
            votes.check_distinct(record)
        yield "members.groups"
        for record in decided:
            votes.check_members(record, self._definitions[record])
        yield "votes.vouched"
        for record in decided:
            votes.check_vouched(record, self._cast_in(record), self._trust)

    def _cast_in(self, record: Statement) -> list[votes.Vote]:
        return [vote for vote in self.votes if vote.record is record]

    def _decide_again(self) -> None:
        before: Json = {"verdict": "up"}
        for record, definition in self._definitions.items():
            says = record.says
            if says["step"] == "amend":
                require(not says["rounds"] and not says["votes"], "an amend has rounds or votes")
                for field in ("verdict", "policy", "members"):
                    require(says[field] == before[field], f"an amend changed {field}")
            else:
                results = [vote.result for vote in self._cast_in(record)]
                rounds = [quorum.decide(one, results, says, definition) for one in says["rounds"]]
                for decided, recorded in zip(rounds, says["rounds"]):
                    require(decided.verdict == recorded["verdict"], "a round has another verdict")
                quorum.check_step(before["verdict"], says, rounds)
            before = says

    def _checks_without_log(self) -> Iterator[str]:
        yield "log.inclusion"
        require(self.file["tlogProof"] is None, "a proof without a log")
        require(not self.file["places"], "places without a log")
        require(not self.file["seenNotes"], "seen notes without a log")
        require(not any(vote.batch.body["seen"] for vote in self.votes), "a batch saw a log")
        yield "keyring.revocation"
        for envelope in [*self.records, *(vote.batch for vote in self.votes)]:
            self._trust.check_not_revoked(envelope, None)

    def _log_checks(self) -> Iterator[str]:
        yield "log.inclusion"
        proof = Proof(self.file["tlogProof"], self.newest.log_leaf())
        yield "log.places"
        indexes = self._locate(proof)
        yield "log.signature"
        self.newest.ring.policy.check_proof_note(proof.note)
        yield "keyring.revocation"
        for envelope, index in indexes.items():
            self._trust.check_not_revoked(envelope, index)
        yield "witness.policy"
        self._existed_by = self._trust.existed_by(self.newest.ring, proof.note)
        yield "time.bracket"
        times = [self.newest.recorded_at, *(vote.sealed_at for vote in self.votes)]
        self._trust.check_bracket(self.newest.ring, proof.note, times)
        self._check_seen_notes()

    def _locate(self, proof: Proof) -> dict[Envelope, int]:
        batches = {vote.batch.digest: vote.batch for vote in self.votes}.values()
        revoked = [batch for batch in batches if self._trust.revoked_at(batch) is not None]
        wanted = [*self.records[:-1], *revoked]
        require(len(wanted) == len(self.file["places"]), "wrong number of places")
        indexes: dict[Envelope, int] = {self.newest: proof.index}
        for envelope, place in zip(wanted, self.file["places"]):
            proof.note.require_leaf(envelope.log_leaf(), place["index"], place["path"])
            indexes[envelope] = place["index"]
        order = [indexes[record] for record in self.records]
        require(order == sorted(order), "the records were logged out of order")
        return indexes

    def _check_seen_notes(self) -> None:
        seeing = [(vote, seen) for vote in self.votes if (seen := vote.batch.body["seen"])]
        digests = [sha256(text.encode()).hex() for text in self.file["seenNotes"]]
        seeing = [
            (vote, seen)
            for vote, seen in seeing
            if seen["note"] in digests or not may_be_lost(self._trust.newest.body, seen["size"])
        ]
        named = dict.fromkeys(seen["note"] for _, seen in seeing)
        require(digests == list(named), "not the notes that the batches name")
        notes = dict(zip(digests, map(Note, self.file["seenNotes"])))
        for vote, seen in seeing:
            note = notes[seen["note"]]
            require((note.size, note.root.hex()) == (seen["size"], seen["root"]), "another tree")
            not_before = self._trust.not_before(self.newest.ring, note) or 0
            require(vote.sealed_at >= not_before - CLOCK_SKEW_MS, "backdated vote")

    def _check_opening(self) -> None:
        is_needed = self.first.ring.is_witnessed and self.first is not self.newest
        require(("openProof" in self.file) == is_needed, "openProof is missing or left over")
        if not self.first.ring.is_witnessed:
            return
        proofs = {self.first: self.file.get("openProof"), self.newest: self.file["tlogProof"]}
        for record, proof in proofs.items():
            seen_at = self._trust.logged_by(record, proof)
            since = witnessable_from(record.recorded_at, record.ring.body, self._trust.newest.body)
            deadline = since + MAX_WITNESS_DELAY_MS
            require(seen_at is not None and seen_at <= deadline, "witnesses saw it too late")
        if is_needed and self.file["places"]:
            index = Proof(self.file["openProof"], self.first.log_leaf()).index
            require(index == self.file["places"][0]["index"], "openProof is of another place")
