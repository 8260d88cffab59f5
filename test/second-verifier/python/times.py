"""Times: what a reader shows after the time bounds.

Each line of input is as for `main`, with a file that verifies.
Each line of output is [openedAt,resolvedAt] of a bundle, or a report's milliseconds of downtime.
"""

import json

from documents import Json, millis
from readings import Reading, read_input
from reports import announced_at
from uptime import joint_least_ms, missing_ms


def _outside_outages(named: Json, announced: int, incidents: list[list[Json]]) -> Json:
    """Maintenance that was announced during an outage excludes nothing before the outage ends."""
    ends = [
        end
        for steps in incidents
        for end in [steps[-1]["resolvedAt"] or named["endsAt"]]
        if millis(steps[0]["rounds"][0]["openedAt"]) < announced < millis(end)
    ]
    return named | {"excludedFrom": named["excludedFrom"] and max([named["excludedFrom"], *ends])}


def downtime_of(says: Json, reading: Reading) -> int:
    recorded = [[one.says for one in incident.records] for incident in reading.incidents]
    shown: int = says["figure"]["downMs"] + missing_ms(says, recorded)
    bounded = [incident.bounded() for incident in reading.incidents]
    if not any(one.is_moved for one in bounded):
        return shown
    moved = [one.steps for one in bounded]
    maintenance = [
        _outside_outages(named, announced_at(says["monitor"], named, logged, reading.trust), moved)
        for named, logged in zip(says["maintenance"], reading.file.get("maintenance", []))
    ]
    return max(shown, joint_least_ms(says | {"maintenance": maintenance}, moved))


def times_of(reading: Reading) -> int | list[str | None]:
    if reading.report:
        return downtime_of(reading.report.says, reading)
    newest = reading.incidents[0].bounded().steps[-1]
    return [newest["openedAt"], newest["resolvedAt"]]


if __name__ == "__main__":
    for each in read_input():
        print(json.dumps(times_of(each), separators=(",", ":")))
