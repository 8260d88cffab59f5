"""Time bounds: the times of an incident as a reader shows them."""

from dataclasses import dataclass

from documents import CLOCK_SKEW_MS, Json, millis, to_time
from quorum import MAX_GREY_SCORE

BASE_ALLOWANCE_MS = 150_000
TIMEOUTS_PER_ROUND = 4


@dataclass
class Step:
    says: Json
    results: list[Json]
    timeout_ms: int


@dataclass
class Bounded:
    # The records' predicates, with the moved times.
    steps: list[Json]
    is_moved: bool
    has_unbounded_end: bool


def bound(steps: list[Step], existed_by: int | None) -> Bounded:
    moved = [step.says | {"rounds": _moved_rounds(step)} for step in steps]
    opened_at = moved[0]["rounds"][-1]["closedAt"]
    ending = next((one for one in moved if one["resolvedAt"]), None)
    resolved_at = ending and max(opened_at, _moved_end(ending, existed_by))
    for one in moved:
        one.update(openedAt=opened_at, resolvedAt=one["resolvedAt"] and resolved_at)
    is_moved = moved != [step.says for step in steps] or _has_stale_vote(steps)
    is_manual = ending is not None and ending["step"] == "amend"
    return Bounded(moved, is_moved, is_manual and existed_by is None)


def _starts(results: list[Json], *outcomes: str) -> list[int]:
    return [millis(one["startedAt"]) for one in results if one["outcome"] in outcomes]


def _vote_time(step: Step, one: Json) -> int:
    results = [result for result in step.results if result["round"] == one["round"]]
    downs = _starts(results, "down")
    if downs and (one["verdict"] == "down" or step.says["step"] == "open"):
        return min(downs)
    return max(_starts(results, "up", "down"))


def _moved_rounds(step: Step) -> list[Json]:
    rounds, policy = step.says["rounds"], step.says["policy"]
    allowance = BASE_ALLOWANCE_MS + TIMEOUTS_PER_ROUND * step.timeout_ms
    times = [_vote_time(step, one) for one in rounds]
    latest = [time + allowance for time in times]
    if rounds and step.says["verdict"] == "down":
        waited = (policy["confirmRounds"] + MAX_GREY_SCORE) * step.timeout_ms
        latest[-1] = min(latest[-1], latest[0] + policy["confirmAfterMs"] + waited)
    return [
        one
        | {
            "openedAt": to_time(max(millis(one["openedAt"]), time - allowance)),
            "closedAt": to_time(min(millis(one["closedAt"]), limit)),
        }
        for one, time, limit in zip(rounds, times, latest)
    ]


def _moved_end(ending: Json, existed_by: int | None) -> str:
    if ending["step"] == "resolve":
        return str(ending["rounds"][-1]["closedAt"])
    return to_time(max(millis(ending["resolvedAt"]), (existed_by or 0) - CLOCK_SKEW_MS))


def _has_stale_vote(steps: list[Step]) -> bool:
    known = {one["agent"] for one in steps[0].results}
    others = [one for step in steps[1:] for one in step.results if one["agent"] not in known]
    first_down = min(_starts(steps[0].results, "down"), default=0)
    return any(start < first_down for start in _starts(others, "up"))
