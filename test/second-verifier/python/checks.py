"""The section "Checks, in order": each method is the check of its name."""
import math
from fnmatch import fnmatchcase
from types import SimpleNamespace

from conventions import SKEW_MS, Refused, Signed, canonical, digest, hashes, ms
from conventions import need, need_distinct, once, parse, tree_head
from deciding import decide_round, need_step
from definitions import need_whole_timeout, target_of
from keyrings import Ring, need_succession
from tlog import Checkpoint, Note, Proof, honest_time

HOUR_MS = 3_600_000
CHECKS = []


def check(method):
    CHECKS.append(method)
    return method


def first_failure(data, root):
    """The code of the first check that does not hold; None for a bundle that verifies."""
    verification = Verification(data, root)
    for method in CHECKS:
        try:
            method(verification)
        except Refused:
            return method.__name__.replace("_", ".")
    return None


class Verification:
    def __init__(self, data, root):
        self.data, self.root = data, root

    def statement(self, envelope, schema):
        signed = Signed(envelope, "application/vnd.in-toto+json", schema, self.newest.known)
        signed.says = says = signed.value["predicate"]
        signed.ring = need(self.rings[says["keyring"]["version"] - 1 :])[0]
        need(signed.ring.digest == says["keyring"]["digest"])
        signed.key = signed.ring.need_signer(signed, "coordinator-report", says["recordedAt"])
        signed.at_ms = ms(says["recordedAt"])
        return signed

    def need_in_force(self, signed):
        ring = signed.ring.value
        need(ms(ring["issuedAt"]) <= signed.at_ms < ms(ring["expires"]))
        later = self.rings[ring["version"] :]
        need(all(signed.at_ms <= ms(one.value["issuedAt"]) + HOUR_MS for one in later))

    def votes_in(self, record, one):
        return [v for v in self.votes if v.record is record and v.named["round"] == one["round"]]

    @check
    def bundle_format(self):
        need(len(self.data) <= 64 << 20)
        self.file = file = parse(self.data.removesuffix(b"\n"), "Bundle")
        formats = {
            4: "rules" in file or "timestamps" in file,
            3: any(one["type"] in ("journey", "plugin") for one in file["definitions"]),
            2: "keyringProofs" in file,
            1: True,
        }
        need(file["mediaType"].endswith(f".v{max(n for n in formats if formats[n])}+json"))
        need(formats[2] or "openProof" not in file)

    @check
    def keyring_chain(self):
        self.rings, self.newest = [], None
        for envelope in self.file["keyrings"]:
            self.newest = Ring(envelope, self.root, self.newest)
            self.rings.append(self.newest)

    @check
    def keyring_witnessed(self):
        need_succession(self.rings, self.file.get("keyringProofs", [None] * len(self.rings)), self.root)

    @check
    def record_signature(self):
        envelopes = [*self.file["chain"], self.file["incident"]]
        self.records = [self.statement(one, "IncidentStatement") for one in envelopes]
        self.first, self.last = self.records[0], self.records[-1]
        self.ring = self.last.ring

    @check
    def keyring_expiry(self):
        for record in self.records:
            self.need_in_force(record)

    @check
    def record_chain(self):
        first = self.first.says
        need((first["step"], first["previous"], first["network"]) == ("open", None, self.root["network"]))
        for before, record in zip(self.records, self.records[1:]):
            was, says = before.says, record.says
            need(says["previous"] == before.digest and says["revision"] >= was["revision"])
            need(all(says[name] == was[name] for name in ("network", "incident", "monitor", "openedAt")))
            need(says["step"] == "amend" or says["step"] != "open" and was["resolvedAt"] is None)
            if says["step"] == "amend":
                need(says["resolvedAt"] in (was["resolvedAt"], was["resolvedAt"] or says["recordedAt"]))
        for says in (record.says for record in self.records):
            need(("amendment" in says) == (says["step"] == "amend"))
            need(says["step"] == "amend" or bool(says["resolvedAt"]) == (says["step"] == "resolve"))

    @check
    def record_subject(self):
        digests = [digest(canonical(one)) for one in self.file["definitions"]]
        for record in self.records:
            record.check = record.value["subject"][0]["digest"]["sha256"]
        need(digests == once(record.check for record in self.records))
        for record in self.records:
            record.definition = self.file["definitions"][digests.index(record.check)]
            need(record.value["subject"][0]["name"] == target_of(record.definition))

    @check
    def record_times(self):
        need(all(a.at_ms <= b.at_ms for a, b in zip(self.records, self.records[1:])))
        for record in self.records:
            says, opened, closed = record.says, 0, 0
            for one in says["rounds"]:
                need(opened <= ms(one["openedAt"]) <= ms(one["closedAt"]) <= record.at_ms)
                need(abs(int(one["round"][:13].replace("-", ""), 16) - ms(one["openedAt"])) <= 5000)
                opened, closed = ms(one["openedAt"]), ms(one["closedAt"])
            field = {"open": "openedAt", "resolve": "resolvedAt"}.get(says["step"])
            need(field is None or ms(says[field]) == closed)
            need(says["openedAt"] <= (says["resolvedAt"] or says["recordedAt"]) <= says["recordedAt"])

    @check
    def votes_complete(self):
        self.votes = [SimpleNamespace(record=r, named=v) for r in self.records for v in r.says["votes"]]
        names = [(vote.named["batch"], vote.named["index"]) for vote in self.votes]
        need(len(once(names)) == len(self.file["votes"]))
        proofs = dict(zip(once(names), self.file["votes"]))
        for vote, name in zip(self.votes, names):
            vote.proof = proofs[name]
            need(vote.proof["index"] == vote.named["index"])

    @check
    def votes_signature(self):
        for vote in self.votes:
            ring = vote.record.ring
            vote.batch = Signed(vote.proof["batch"], "application/vnd.trustmonitor.batch+json", "Batch", ring.keys)
            batch = vote.batch.value
            vote.key = ring.need_signer(vote.batch, "agent-vote", batch["sealedAt"])
            need((batch["network"], batch["agent"]) == (self.root["network"], vote.key["agent"]))

    @check
    def votes_inclusion(self):
        for vote in self.votes:
            batch, named, leaf = vote.batch.value, vote.named, vote.proof["leaf"].encode()
            need(vote.batch.digest == named["batch"])
            need(digest(b"\0" + leaf) == named["leaf"])
            head = tree_head(leaf, named["index"], batch["size"], hashes(vote.proof["proof"]))
            need(head.hex() == batch["root"])

    @check
    def votes_binding(self):
        for vote in self.votes:
            vote.result = result = parse(vote.proof["leaf"].encode(), "Result")
            says, named = vote.record.says, vote.named
            need(all(result[name] == named[name] == vote.key[name] for name in ("agent", "region")))
            need(all(result[name] == says[name] for name in ("network", "monitor")))
            need((result["round"], result["outcome"]) == (named["round"], named["vote"]))
            need(result["final"] and result["check"] == vote.record.check)
            vote.round = need([one for one in says["rounds"] if one["round"] == named["round"]])[0]
            need_whole_timeout(result, vote.record.definition)

    @check
    def votes_freshness(self):
        for vote in self.votes:
            for time in (vote.result["startedAt"], vote.batch.value["sealedAt"]):
                need(ms(vote.round["openedAt"]) - SKEW_MS <= ms(time) <= ms(vote.round["closedAt"]) + SKEW_MS)

    @check
    def votes_distinct(self):
        for record in self.records:
            need_distinct(one["round"] for one in record.says["rounds"])
            need_distinct((vote["round"], vote["region"]) for vote in record.says["votes"])

    @check
    def members_groups(self):
        for record in (one for one in self.records if one.says["step"] != "amend"):
            keys = [key for key in record.ring.keys.values() if key["role"] == "agent-vote"]
            group_of = {key["region"]: key["group"] for key in keys}
            need(all(group_of.get(one["region"]) == one["group"] for one in record.says["members"]))
            regions = [one["region"] for one in record.says["members"]]
            need_distinct(regions)
            need(all(vote["region"] in regions for vote in record.says["votes"]))
            need("push" not in regions or record.definition["type"] == "heartbeat")

    @check
    def votes_vouched(self):
        if not self.newest.is_witnessed or "voters" in self.newest.value.get("delegation", {}):
            return
        for record in self.records:
            for one in record.says["rounds"]:
                opinion = "down" if one["verdict"] in ("down", "partial") else "up"
                keys = [vote.key for vote in self.votes_in(record, one) if vote.named["vote"] == opinion]
                vouched = {key["group"] for key in keys if key["kid"] in self.newest.vouched}
                need(len({key["group"] for key in keys} - vouched) <= len(vouched))

    @check
    def quorum_verdict(self):
        was = {"verdict": "up"}
        for record in self.records:
            says = record.says
            if says["step"] == "amend":
                need(not says["rounds"])
                need(all(says[name] == was[name] for name in ("verdict", "policy", "members")))
                continue
            rounds = [
                decide_round(one, [v.result for v in self.votes_in(record, one)], says, record.definition)
                for one in says["rounds"]
            ]
            need_step(rounds, was["verdict"], says)
            was = says

    @check
    def log_inclusion(self):
        self.seeing = [vote.batch.value for vote in self.votes if vote.batch.value["seen"]]
        self.proof = self.ring.policy and Proof(self.file["tlogProof"], self.last)
        if not self.proof:
            need(self.file["tlogProof"] is None)
            need(not (self.file["places"] or self.file["seenNotes"] or self.seeing))

    @check
    def log_places(self):
        if not self.proof:
            return
        revoked = [v.batch for v in self.votes if self.newest.revoked_at(v.key["kid"]) < math.inf]
        documents = [*self.records[:-1], *{batch.digest: batch for batch in revoked}.values()]
        need(len(documents) == len(self.file["places"]))
        self.places = {self.last: self.proof.index}
        for document, place in zip(documents, self.file["places"]):
            self.proof.need_leaf(document, place["index"], hashes(place["path"]))
            self.places[document] = place["index"]
        need(self.records == sorted(self.records, key=self.places.get))

    @check
    def log_signature(self):
        if self.proof:
            self.proof.need_signers(self.ring.policy)

    @check
    def keyring_revocation(self):
        if self.proof:
            need(all(index < self.newest.revoked_at(one.kids[0]) for one, index in self.places.items()))
        else:
            need(all(one.key["revokedAtLogSize"] is None for one in self.records + self.votes))

    @check
    def witness_policy(self):
        if self.proof:
            self.proof.witnessed(self.ring, self.newest)

    @check
    def time_bracket(self):
        if not self.proof:
            return
        digests = [digest(text.encode()) for text in self.file["seenNotes"]]
        need(digests == once(batch["seen"]["note"] for batch in self.seeing))
        latest = self.proof.existed_by(self.ring, self.newest)
        for batch in self.seeing:
            note = Note(self.file["seenNotes"][digests.index(batch["seen"]["note"])])
            need((note.size, note.root.hex()) == (batch["seen"]["size"], batch["seen"]["root"]))
            earliest = self.not_before(note)
            need(None in (earliest, latest) or ms(batch["sealedAt"]) >= earliest - SKEW_MS)
        claims = [self.last.at_ms, *(ms(vote.batch.value["sealedAt"]) for vote in self.votes)]
        need(latest is None or max(claims) <= latest + SKEW_MS)

    def not_before(self, note):
        note.need_log_signature(self.ring.policy)
        for ring in (one for one in [self.ring, *reversed(self.rings)] if one.policy):
            found = note.cosignatures(ring.policy, self.newest)
            if ring.policy.is_met(found):
                return honest_time(sorted(found.values(), reverse=True), ring)
        raise Refused

    @check
    def time_opened(self):
        if not self.proof:
            return
        need(("openProof" in self.file) == (self.first.ring.is_witnessed and self.first is not self.last))
        if not self.first.ring.is_witnessed:
            return
        for record, field in {self.first: "openProof", self.last: "tlogProof"}.items():
            proof = Proof(self.file[field], record)
            need(proof.index == self.places[record])
            need(need(proof.existed_by(record.ring, self.newest)) <= record.at_ms + 72 * HOUR_MS)

    @check
    def record_rule(self):
        revision = 0
        for one in self.file.get("rules", []):
            rule = self.statement(one["envelope"], "RuleStatement")
            self.need_in_force(rule)
            if rule.ring.policy or one["tlogProof"] is not None:
                proof = Proof(one["tlogProof"], rule)
                need(proof.index < self.newest.revoked_at(rule.kids[0]))
                need(rule.at_ms <= (proof.existed_by(rule.ring, self.newest) or math.inf) + SKEW_MS)
            need(rule.says["revision"] > revision)
            revision = rule.says["revision"]
            under = [r for r in self.records if r.says["revision"] == revision and r.says["step"] != "amend"]
            for record in need(under):
                need(record.value["subject"] == rule.value["subject"])
                need(all(record.says[name] == rule.says[name] for name in ("network", "monitor", "policy")))
                for member in record.says["members"]:
                    need(any(fnmatchcase(member["region"], pattern) for pattern in rule.says["regions"]))

    @check
    def time_authority(self):
        documents = {record.digest: record for record in (self.first, self.last)}
        for stamp in self.file.get("timestamps", []):
            document = need(documents.get(stamp["document"]))
            Checkpoint(stamp["checkpoint"]).need_leaf(document, stamp["index"], hashes(stamp["path"]))
