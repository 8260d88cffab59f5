"""Grades: what a file is worth to a reader who pins no time-stamping authority.

Each line of input is {"root": root file, "file": base64 of a bundle or report that verifies}.
Each line of output is its grade.
"""

from bundles import Incident
from documents import HOUR_MS, from_base64url
from readings import Reading, read_input
from tlog import Proof
from trust import Statement, Trust

MAX_DELAY_MS = 2 * HOUR_MS


def grade_of(reading: Reading) -> int:
    report, trust = reading.report, reading.trust
    grade = min((_incident_grade(one, trust) for one in reading.incidents), default=1)
    if report is None:
        return grade
    if not report.ring.is_witnessed:
        return 1
    return min(grade, 3 if _outsiders(report, reading.file["tlogProof"], trust) else 2)


def _incident_grade(incident: Incident, trust: Trust) -> int:
    voters = [vote for vote in incident.votes if vote.key["region"] != "push"]
    if not voters or not all(record.ring.is_witnessed for record in incident.records):
        return 1
    if not all(_was_named(vote.key["kid"], vote.record, trust) for vote in voters):
        return 1
    bounded = incident.bounded()
    if bounded.is_moved or bounded.has_unbounded_end:
        return 1
    proof = incident.file["tlogProof"]
    first = _outsiders(incident.first, incident.file.get("openProof", proof), trust)
    return 3 if first & _outsiders(incident.newest, proof, trust) else 2


def _was_named(kid: str, record: Statement, trust: Trust) -> bool:
    rings = trust.rings[: record.ring.body["version"]]
    return any(key["kid"] == kid for ring in rings if ring.is_signed_by_root for key in ring.keys)


def _outsiders(record: Statement, proof: str, trust: Trust) -> set[bytes]:
    """The checks have verified every cosignature."""
    own = {from_base64url(key["x"]) for ring in trust.rings for key in ring.keys}
    note = Proof(proof, record.log_leaf()).note
    return {
        key.public
        for key in record.ring.policy.witnesses.values()
        for signature in note.signatures_by(key)
        if key.public not in own
        and int.from_bytes(signature[:8], "big") * 1000 <= record.recorded_at + MAX_DELAY_MS
    }


if __name__ == "__main__":
    for each in read_input():
        print(grade_of(each))
