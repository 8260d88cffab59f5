"""Grades: what a bundle is worth to a reader who pins no time-stamping authority.

Each line of input is {"root": root file, "file": base64 of a bundle that verifies}.
Each line of output is its grade.
"""

import json
import sys

from bundles import Incident
from documents import HOUR_MS, Json, canonical, from_base64, from_base64url, parse, parse_file
from tlog import Proof
from trust import Statement, Trust

MAX_DELAY_MS = 2 * HOUR_MS


def grade_of(file: Json, root: Json) -> int:
    trust = Trust(file["keyrings"], root)
    trust.check_succession(file.get("keyringProofs"))
    incident = Incident(file, trust)
    list(incident.checks())
    if incident.is_moved() or incident.has_stale_vote():
        return 1
    records = incident.records
    kids = {}
    for vote in file["votes"]:
        result = json.loads(vote["leaf"])
        kids[result["agent"], result["round"]] = vote["batch"]["signatures"][0]["keyid"]
    voters = [
        (record, kids[vote["agent"], vote["round"]])
        for record in records
        for vote in record.says["votes"]
        if vote["region"] != "push"
    ]
    if not voters or not all(record.ring.is_witnessed for record in records):
        return 1
    if not all(_was_named(kid, record, trust) for record, kid in voters):
        return 1
    first = _outsiders(records[0], file.get("openProof", file["tlogProof"]), trust)
    return 3 if first & _outsiders(records[-1], file["tlogProof"], trust) else 2


def _was_named(kid: str, record: Statement, trust: Trust) -> bool:
    rings = trust.rings[: record.ring.body["version"]]
    return any(key["kid"] == kid for ring in rings if ring.is_signed_by_root for key in ring.keys)


def _outsiders(record: Statement, proof: str, trust: Trust) -> set[str]:
    """The checks have verified every cosignature."""
    own = {from_base64url(key["x"]) for ring in trust.rings for key in ring.keys}
    note = Proof(proof, record.log_leaf()).note
    return {
        key.name
        for key in record.ring.policy.witnesses.values()
        for signature in note.signatures_by(key)
        if key.public not in own
        and int.from_bytes(signature[:8], "big") * 1000 <= record.recorded_at + MAX_DELAY_MS
    }


if __name__ == "__main__":
    for line in sys.stdin:
        case = json.loads(line)
        bundle = parse_file(from_base64(case["file"]), "Bundle")
        print(grade_of(bundle, parse(canonical(case["root"]), "RootFile")))
