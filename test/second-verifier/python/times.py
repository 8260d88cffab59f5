"""What a reader shows of a file that verifies, by Time bounds.

Each line of input is {"root": root file, "kind": "bundle" or "report", "file": base64}.
Each line of output is JSON: a bundle's `openedAt` and `resolvedAt`, or a report's downtime.
"""

import json
import sys

from bundles import Incident
from documents import Json, canonical, from_base64, parse, parse_file
from reports import shown_down_ms
from trust import Trust


def shown(kind: str, data: bytes, root: Json) -> object:
    if kind == "report":
        return shown_down_ms(parse_file(data, "ReportFile"), root)
    file = parse_file(data, "Bundle")
    trust = Trust(file["keyrings"], root)
    trust.check_succession(file.get("keyringProofs"))
    incident = Incident(file, trust)
    list(incident.checks())
    return [incident.bounded()[-1][field] for field in ("openedAt", "resolvedAt")]


if __name__ == "__main__":
    for line in sys.stdin:
        case = json.loads(line)
        root_file = parse(canonical(case["root"]), "RootFile")
        print(json.dumps(shown(case["kind"], from_base64(case["file"]), root_file)))
