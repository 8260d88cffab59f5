"""Replay: the verdict of a round, and whether a step follows from its rounds."""

from collections import Counter
from dataclasses import dataclass
from fractions import Fraction
from itertools import pairwise
from math import ceil

from documents import Json, millis, require

UP, PARTIAL, DOWN = range(3)
SEVERITY = {"up": UP, "degraded": UP, "partial": PARTIAL, "down": DOWN}
MAX_GREY_SCORE = 4


@dataclass
class Round:
    verdict: str
    opened_at: int
    closed_at: int
    # Groups with a down, or with an up at some addresses only.
    failing: set[str]


def groups_needed(quorum: str, groups: int) -> int:
    if quorum.endswith("%"):
        return ceil(Fraction(int(quorum[:-1]), 100) * groups)
    if "/" in quorum:
        return ceil(Fraction(quorum) * groups)
    return {"majority": groups // 2 + 1, "all": groups, "any": 1}.get(quorum) or int(quorum)


def is_failing(result: Json, definition: Json) -> bool:
    if result["outcome"] == "up" and definition.get("addresses") == "all":
        return any(step["outcome"] == "down" for step in result.get("steps", []))
    return bool(result["outcome"] == "down")


def _is_slow(result: Json, definition: Json) -> bool:
    warned = any(warning["code"] == "plugin_warning" for warning in result.get("warnings", []))
    limit = definition["degradedAfterMs"]
    late = limit is not None and result["durationMs"] > limit
    return late or (warned and definition["type"] == "plugin")


def _most_alike(downs: list[tuple[str, Json]]) -> int:
    """The most groups whose down votes all have the same number of steps that are up."""
    passed: dict[str, set[int]] = {}
    for group, result in downs:
        count = sum(step["outcome"] == "up" for step in result.get("steps", []))
        passed.setdefault(group, set()).add(count)
    alike = Counter(min(counts) for counts in passed.values() if len(counts) == 1)
    return max(alike.values(), default=0)


def decide(recorded: Json, results: list[Json], record: Json, definition: Json) -> Round:
    group_of = {member["region"]: member["group"] for member in record["members"]}
    k = groups_needed(record["policy"]["quorum"], len(set(group_of.values())))
    cast, up, fast, failing = set(), set(), set(), set()
    voted: list[tuple[str, Json]] = []
    for result in results:
        if result["round"] != recorded["round"] or result["outcome"] == "abstain":
            continue
        group = group_of[result["region"]]
        cast.add(group)
        voted.append((group, result))
        if is_failing(result, definition):
            failing.add(group)
        if result["outcome"] == "up":
            up.add(group)
            if not _is_slow(result, definition):
                fast.add(group)
    downs = [(group, result) for group, result in voted if group not in up]
    if (_most_alike(downs) if definition["type"] == "browser" else len(cast - up)) >= k:
        verdict = "down"
    elif len(cast) < k:
        verdict = "unknown"
    elif failing:
        verdict = "partial"
    else:
        verdict = "degraded" if 2 * len(up - fast) > len(cast) else "up"
    return Round(verdict, millis(recorded["openedAt"]), millis(recorded["closedAt"]), failing)


def check_step(before: str, record: Json, rounds: list[Round]) -> None:
    require(rounds and all(one.verdict != "unknown" for one in rounds), "no deciding rounds")
    require(all(a.closed_at <= b.opened_at for a, b in pairwise(rounds)), "rounds overlap")
    allowed = ("up",) if record["step"] == "resolve" else ("down", "partial")
    require(record["verdict"] in allowed, "the verdict does not fit the step")
    start, goal, policy = SEVERITY[before], SEVERITY[record["verdict"]], record["policy"]
    if record["step"] == "update" and start == goal:
        require([one.verdict for one in rounds] == [before], "not one round with the same verdict")
        return
    require(all(_agrees(one, start, goal) for one in rounds), "a round does not support the step")
    require(SEVERITY[rounds[-1].verdict] == goal, "the last round has another verdict")
    require(_is_confirmed(start, rounds, policy), "the rounds are not enough")
    for count in range(1, len(rounds)):
        require(not _is_confirmed(start, rounds[:count], policy), "an earlier round decided")


def _agrees(one: Round, start: int, goal: int) -> bool:
    severity = SEVERITY[one.verdict]
    return start < goal <= severity or severity <= goal < start


def _in_a_row(rounds: list[Round], start: int, goal: int) -> int:
    failing = rounds[-1].failing
    for count, one in enumerate(reversed(rounds)):
        failing = failing & one.failing
        if not _agrees(one, start, goal) or ((start, goal) == (UP, PARTIAL) and not failing):
            return count
    return len(rounds)


def _is_confirmed(start: int, rounds: list[Round], policy: Json) -> bool:
    goal = SEVERITY[rounds[-1].verdict]
    if (start, goal) == (UP, PARTIAL) and not policy["partialOpens"]:
        return False
    row = _in_a_row(rounds, start, goal)
    needed = policy["confirmRounds" if goal > start else "recoverRounds"]
    if start == UP:
        passed = len(rounds) - max(row, _in_a_row(rounds, UP, PARTIAL))
        needed += min(passed, MAX_GREY_SCORE)
    lasted = rounds[-1].closed_at - rounds[-row].closed_at
    return bool(row >= needed and lasted >= policy["confirmAfterMs"])
