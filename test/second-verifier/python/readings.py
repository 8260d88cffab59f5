"""What a reader takes from a file that verifies."""

import json
import sys
from collections.abc import Iterator

from bundles import Incident
from documents import Json, canonical, from_base64, parse, parse_file
from trust import Statement, Trust


class Reading:
    def __init__(self, data: bytes, root: Json) -> None:
        is_report = "report" in json.loads(data)
        self.file = parse_file(data, "ReportFile" if is_report else "Bundle")
        self.trust = Trust(self.file["keyrings"], root)
        self.trust.check_succession(self.file.get("keyringProofs"))
        self.report: Statement | None = None
        if is_report:
            self.report = Statement(self.file["report"], "UptimeStatement", self.trust.rings)
        parts = self.file["incidents"] if is_report else [self.file]
        self.incidents = [Incident(part, self.trust) for part in parts]
        for incident in self.incidents:
            list(incident.checks())


def read_input() -> Iterator[Reading]:
    for line in sys.stdin:
        case = json.loads(line)
        yield Reading(from_base64(case["file"]), parse(canonical(case["root"]), "RootFile"))
