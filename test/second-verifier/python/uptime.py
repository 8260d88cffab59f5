"""Least downtime, History and Credits of uptime reports."""

from math import ceil, inf

from documents import CLOCK_SKEW_MS, Json, millis, require
from records import ROUND_ID_SKEW_MS
from trust import Statement, Trust

# Start and end in milliseconds, without the end.
Span = tuple[int, int]

PPM = 1_000_000


def covered_ms(span: Span, windows: list[Span]) -> int:
    (reached, limit), total = span, 0
    for start, end in sorted(windows):
        total += max(0, min(end, limit) - max(start, reached))
        reached = max(reached, end)
    return total


def excluded_in(says: Json) -> list[Span]:
    windows = [one for one in says["maintenance"] if one["excludedFrom"]]
    return [(millis(one["excludedFrom"]), millis(one["endsAt"])) for one in windows]


def unobserved_in(says: Json) -> list[Span]:
    return [(millis(one["from"]), millis(one["to"])) for one in says.get("unobserved", [])]


def counting_ms(says: Json, span: Span) -> int:
    """The part of a span that lies in the period, outside excluded maintenance."""
    start, end = max(span[0], millis(says["from"])), min(span[1], millis(says["to"]))
    return max(0, end - start) - covered_ms((start, end), excluded_in(says))


def _began(one: Json) -> int:
    in_id, opened = int(one["round"].replace("-", "")[:12], 16), millis(one["openedAt"])
    return max(min(in_id, opened), opened - ROUND_ID_SKEW_MS)


def _without(span: Span, holes: list[Span]) -> list[Span]:
    (reached, limit), parts = span, []
    for start, end in sorted(hole for hole in holes if hole[0] < hole[1]):
        parts.append((reached, min(start, limit)))
        reached = max(reached, end)
    return [(start, end) for start, end in [*parts, (reached, limit)] if start < end]


def _proven_down(says: Json, steps: list[Json]) -> list[Span]:
    revisions = says.get("history", {}).get("revisions", [])
    hold = 2 * max((one["intervalMs"] for one in revisions), default=inf)
    not_down = unobserved_in(says)
    for step in steps:
        for one, later in zip(step["rounds"], [*step["rounds"][1:], None]):
            closed = millis(one["closedAt"])
            limit = closed + hold + step["policy"]["confirmAfterMs"]
            if one["verdict"] != "down":
                not_down.append((_began(one), max(closed, min(_began(later), limit) if later else 0)))
    changes = [step for step in steps if step["step"] in ("open", "update")]
    starts = [millis(step["rounds"][-1]["closedAt"]) for step in changes]
    ends = [*starts[1:], millis(steps[-1]["resolvedAt"] or says["to"])]
    spans = [span for step, span in zip(changes, zip(starts, ends)) if step["verdict"] == "down"]
    return [part for span in spans for part in _without(span, not_down)]


def joint_least_ms(says: Json, incidents: list[list[Json]]) -> int:
    """Time in which incidents overlap counts once."""
    spans = [span for steps in incidents for span in _proven_down(says, steps)]
    counting = _without((millis(says["from"]), millis(says["to"])), excluded_in(says))
    return sum(covered_ms(part, spans) for part in counting)


def missing_ms(says: Json, incidents: list[list[Json]]) -> int:
    pairs = zip(says["incidents"], incidents)
    return sum(max(0, joint_least_ms(says, [steps]) - named["downMs"]) for named, steps in pairs)


def check_unobserved(says: Json) -> None:
    spans, reached = unobserved_in(says), millis(says["from"])
    require(not spans or says["policy"]["downtime"] == "proven-down", "unobserved under an older policy")
    for start, end in spans:
        require(reached <= start < end <= millis(says["to"]), "unobserved times out of order")
        reached = end
    uncounted = says["time"]["unknownMs"] + says["time"]["unmeasuredMs"]
    require(sum(counting_ms(says, span) for span in spans) <= uncounted, "unobserved time is counted")


def check_least_downtime(says: Json, incidents: list[list[Json]]) -> None:
    if missing_ms(says, incidents) == 0:
        return
    unexplained = 0
    for named, steps in zip(says["incidents"], incidents):
        least = joint_least_ms(says, [steps])
        policies = [step["policy"] for step in steps]
        n = max(max(one["recoverRounds"], 1 + ceil(one["confirmAfterMs"] / 1000)) for one in policies)
        unexplained += max(0, least // n - named["downMs"])
    require(says["policy"]["downtime"] == "measured-down", "less than the least downtime")
    gaps = says["time"]["unknownMs"] + says["time"]["unmeasuredMs"]
    require(unexplained <= gaps, "far less than the least downtime")
    rounds = [one for steps in incidents for step in steps for one in step["rounds"]]
    starts = [_began(one) for one in rounds if one["verdict"] == "down"]
    has_down_round = any(counting_ms(says, (start, start + 1)) for start in starts)
    require(says["figure"]["downMs"] > 0 or not has_down_round, "no downtime beside down votes")


def check_history(report: Statement, proofs: list[Json], steps: list[Json], trust: Trust) -> None:
    says = report.says
    is_proven = says["policy"]["downtime"] == "proven-down"
    require(("history" in says) == is_proven, "the history does not fit the policy")
    revisions = says["history"]["revisions"] if is_proven else []
    logged = [one for one in revisions if one["rule"]]
    require(len(logged) == len(proofs), "not the rules that the report names")
    if not is_proven:
        require("strict" not in trust.rings[0].body, "an older report of a new network")
        return
    first = revisions[0]
    require(first["revision"] == 1 or first["since"] <= says["from"], "the start is left out")
    require(all((one["deletedAt"] or one["since"]) >= one["since"] for one in revisions), "deleted early")
    for before, one in zip(revisions, revisions[1:]):
        require(one["revision"] == before["revision"] + 1, "a revision is left out")
        require(one["since"] >= (before["deletedAt"] or before["since"]), "revisions out of order")
        require(one["check"] == before["check"] or one["changes"], "a change is not explained")
    policies = {one["revision"]: one["policy"] for one in revisions}
    for step in steps:
        if step["rounds"] and step["revision"] >= first["revision"]:
            is_early = millis(step["rounds"][-1]["openedAt"]) + CLOCK_SKEW_MS < millis(says["to"])
            require(not is_early or policies.get(step["revision"]) == step["policy"], "unlisted rule")
    checks = {one["check"] for one in revisions}
    require(all(one["digest"]["sha256"] in checks for one in report.body["subject"]), "other check")
    for listed, proof in zip(logged, proofs):
        _check_rule(says, listed, proof, trust)


def _check_rule(says: Json, listed: Json, proof: Json, trust: Trust) -> None:
    rule = Statement(proof["envelope"], "RuleStatement", trust.rings)
    trust.check_in_force(rule)
    seen_at = trust.logged_by(rule, proof["tlogProof"])
    require(seen_at is None or rule.recorded_at <= seen_at + CLOCK_SKEW_MS, "postdated rule")
    require(rule.digest == listed["rule"] and rule.says["monitor"] == says["monitor"], "another rule")
    for field in ("revision", "enabled", "intervalMs", "regions", "policy"):
        require(rule.says[field] == listed[field], f"the rule has another {field}")
    require(rule.subject["digest"]["sha256"] == listed["check"], "the rule has another check")
    since = millis(listed["since"])
    require(since <= rule.recorded_at + CLOCK_SKEW_MS, "the revision is dated after its rule")
    latest = max(since, millis(says["from"])) + CLOCK_SKEW_MS
    require((seen_at or rule.recorded_at) <= latest, "the rule was logged too late")


def credit_of(says: Json) -> int | None:
    sla, figure = says["sla"], says["figure"]
    revisions = says.get("history", {}).get("revisions", [])

    def is_agreed(one: Json) -> bool:
        return "agreed" not in sla or any(
            one["intervalMs"] <= rule["intervalMs"]
            and all(one[field] == rule[field] for field in ("check", "regions", "policy"))
            for rule in sla["agreed"]
        )

    ends = [*(one["since"] for one in revisions[1:]), says["to"]]
    other = sum(
        counting_ms(says, (millis(one["since"]), millis(one["deletedAt"] or end)))
        for one, end in zip(revisions, ends)
        if one["enabled"] and not is_agreed(one)
    )
    up = max(0, figure["countedMs"] - figure["downMs"] - other)
    began = millis(revisions[0]["since"] if revisions else says["from"])
    existed = counting_ms(says, (began, millis(says["to"])))
    least = existed * sla["minCoveragePpm"] // PPM if "minCoveragePpm" in sla else figure["countedMs"]
    base = max(up + figure["downMs"], least)
    if base == 0:
        return None
    due = (one["creditPpm"] for one in sla["credits"] if one["belowPpm"] > up * PPM // base)
    return max(due, default=0)
