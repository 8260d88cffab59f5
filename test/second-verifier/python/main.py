"""A second verifier of evidence, written from docs/evidence.md and its schema alone.

It tests the specification, so change it only from that text, never from the TypeScript source.
It makes the default checks: no pinned time-stamp authority, no required rule or notice.
It does not read ML-DSA-44 cosignatures.

Each line of input is {"root": root file, "kind": "bundle" or "report", "file": base64}.
With "nowMs" as well, it makes the check `time.future`.
Each line of output is `ok`, or the code of the first check that fails, a tab, and the reason.
"""

import json
import sys

from bundles import check_bundle
from documents import Json, Refused, canonical, from_base64, parse
from future import check_future
from reports import check_report

CHECKS = {"bundle": check_bundle, "report": check_report}


def verify(kind: str, data: bytes, root: Json, now_ms: int | None) -> str:
    begun = []
    try:
        for code in CHECKS[kind](data, root):
            begun.append(code)
        if now_ms is not None:
            begun.append("time.future")
            check_future(json.loads(data), now_ms)
    except Refused as reason:
        return f"{begun[-1]}\t{reason}"
    return "ok"


if __name__ == "__main__":
    for line in sys.stdin:
        case = json.loads(line)
        root_file = parse(canonical(case["root"]), "RootFile")
        print(verify(case["kind"], from_base64(case["file"]), root_file, case.get("nowMs")))
