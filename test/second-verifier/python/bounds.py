"""Time bounds: the times of an incident as a reader shows them."""

from datetime import UTC, datetime, timedelta

from documents import CLOCK_SKEW_MS, Json, millis

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def _text(time: int) -> str:
    return (EPOCH + timedelta(milliseconds=time)).isoformat(timespec="milliseconds")[:-6] + "Z"


def _vote_time(one: Json, says: Json, results: list[Json]) -> int:
    def times(*outcomes: str) -> list[int]:
        own = (result for result in results if result["round"] == one["round"])
        return [millis(result["startedAt"]) for result in own if result["outcome"] in outcomes]

    if (one["verdict"] == "down" or says["step"] == "open") and times("down"):
        return min(times("down"))
    return max(times("up", "down"))


def _moved_rounds(says: Json, results: list[Json], timeout: int) -> list[Json]:
    allowance, policy = 150_000 + 4 * timeout, says["policy"]
    voted = [_vote_time(one, says, results) for one in says["rounds"]]
    latest = [time + allowance for time in voted]
    if voted and says["verdict"] == "down":
        confirming = policy["confirmAfterMs"] + (policy["confirmRounds"] + 4) * timeout
        latest[-1] = min(latest[-1], latest[0] + confirming)
    return [
        one
        | {
            "openedAt": _text(max(millis(one["openedAt"]), time - allowance)),
            "closedAt": _text(min(millis(one["closedAt"]), limit)),
        }
        for one, time, limit in zip(says["rounds"], voted, latest)
    ]


def move_times(steps: list[tuple[Json, list[Json], Json]], existed_by: int | None) -> list[Json]:
    """Each step is a predicate, the results of its votes, and its check definition."""
    moved: list[Json] = []
    opened = resolved = None
    for says, results, definition in steps:
        rounds = _moved_rounds(says, results, definition["timeoutMs"])
        opened = opened or rounds[-1]["closedAt"]
        if says["step"] == "resolve":
            resolved = max(rounds[-1]["closedAt"], opened)
        elif says["resolvedAt"] and not resolved:
            resolved = _text(max(millis(says["resolvedAt"]), (existed_by or 0) - CLOCK_SKEW_MS))
        moved.append(says | {"rounds": rounds, "openedAt": opened, "resolvedAt": resolved})
    return moved


def has_stale_vote(steps: list[tuple[Json, list[Json], Json]]) -> bool:
    opening, *later = (results for _, results, _ in steps)
    agents = {result["agent"] for result in opening}
    failed = min((millis(one["startedAt"]) for one in opening if one["outcome"] == "down"), default=0)
    return any(
        one["outcome"] == "up" and one["agent"] not in agents and millis(one["startedAt"]) < failed
        for results in later
        for one in results
    )
