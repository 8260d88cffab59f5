"""Uptime reports and Maintenance. The checks are yielded as in `bundles`."""

from collections.abc import Iterator
from itertools import pairwise

from bundles import Incident, format_of, has_setting_of_7
from documents import (
    CLOCK_SKEW_MS,
    Json,
    Refused,
    from_base64,
    millis,
    parse,
    parse_file,
    require,
    require_distinct,
    sha256,
)
from formats import is_format_5, is_format_6
from strictness import check_strict
from tlog import Proof
from trust import Statement, Trust, check_timestamps
from uptime import (
    Span,
    check_history,
    check_least_downtime,
    check_unobserved,
    covered_ms,
    credit_of,
    excluded_in,
)


def check_report(data: bytes, root: Json) -> Iterator[str]:
    yield "report.format"
    file = parse_file(data, "ReportFile")
    _check_media_type(file)
    yield "keyring.chain"
    trust = Trust(file["keyrings"], root)
    yield "keyring.witnessed"
    trust.check_succession(file.get("keyringProofs"))
    yield "report.signature"
    report = Statement(file["report"], "UptimeStatement", trust.rings)
    report.check_network()
    yield "keyring.expiry"
    trust.check_in_force(report)
    yield "report.incidents"
    incidents = [Incident(one, trust) for one in file["incidents"]]
    _check_incidents(report.says, incidents)
    yield "report.maintenance"
    proofs, occurrences = file.get("maintenance", []), report.says["maintenance"]
    require(len(proofs) == len(occurrences), "not the maintenance that the report names")
    require_distinct([named["occurrence"] for named in occurrences], "occurrence")
    require(all(a["startsAt"] <= b["startsAt"] for a, b in pairwise(occurrences)), "out of order")
    for named, logged in zip(occurrences, proofs):
        starts, ends = named["startsAt"], named["endsAt"]
        require(starts < report.says["to"] and ends > report.says["from"], "outside the period")
        announced = announced_at(report.says["monitor"], named, logged, trust)
        _check_exclusion(report, named, announced, incidents)
    steps = [[one.says for one in incident.records] for incident in incidents]
    yield "report.history"
    check_history(report, file.get("revisionRules", []), sum(steps, []), trust)
    yield "report.figure"
    _check_time(report, incidents)
    _check_figure(report.says)
    check_unobserved(report.says)
    check_least_downtime(report.says, steps)
    yield from _log_checks(report, file["tlogProof"], trust)
    yield "time.authority"
    check_timestamps(file.get("timestamps", []), [report])
    yield "keyring.strict"
    check_strict(file, root, trust, report)


def _is_measured(says: Json) -> bool:
    return bool(says["policy"]["downtime"] != "incident-down")


def _check_media_type(file: Json) -> None:
    try:
        says = parse(from_base64(file["report"]["payload"]), "UptimeStatement")["predicate"]
    except Refused:
        return  # `report.signature` refuses it.
    of_statement = 4 if "sla" in says else 2 if _is_measured(says) else 1
    version = max(of_statement, format_of(file), *map(format_of, file["incidents"]))
    version = 6 if is_format_6(file) else 5 if is_format_5(file, "ReportFile") else version
    definitions = [one["definitions"] for one in file["incidents"]]
    version = 7 if "unobserved" in says or has_setting_of_7(definitions) else version
    require(file["mediaType"].endswith(f".v{version}+json"), "wrong media type")


def _check_incidents(says: Json, incidents: list[Incident]) -> None:
    require(len(incidents) == len(says["incidents"]), "not the incidents that the report names")
    for named, incident in zip(says["incidents"], incidents):
        list(incident.checks())
        require(incident.newest.says["incident"] == named["incident"], "another incident")
        require(incident.newest.says["monitor"] == says["monitor"], "another monitor")
        require([one.digest for one in incident.records] == named["records"], "other records")


def announced_at(monitor: str, named: Json, logged: Json, trust: Trust) -> int:
    """Checks the statements of an occurrence, and returns the plan's time."""
    steps: list[Statement] = []
    times = []
    for step in ("plan", "end") if logged["end"] else ("plan",):
        one = Statement(logged[step]["envelope"], "MaintenanceStatement", trust.rings)
        trust.check_in_force(one)
        seen_at = trust.logged_by(one, logged[step]["tlogProof"])
        require(seen_at is None or one.recorded_at <= seen_at + CLOCK_SKEW_MS, f"postdated {step}")
        times.append(max(one.recorded_at, (seen_at or 0) - CLOCK_SKEW_MS))
        previous = steps[0].digest if steps else None
        require((one.says["step"], one.says["previous"]) == (step, previous), f"not its {step}")
        for field in ("window", "occurrence", "startsAt", "uptime"):
            require(one.says[field] == named[field], f"the {step} has another {field}")
        digest = {"sha256": sha256(named["occurrence"].encode()).hex()}
        require(one.subject == {"name": named["window"], "digest": digest}, "another subject")
        steps.append(one)
    require([one.digest for one in steps] == named["statements"], "other statements")
    for field in ("monitors", "selector", "reason"):
        require(steps[-1].says[field] == steps[0].says[field], f"the end has another {field}")
    require(monitor in steps[0].says["monitors"], "the plan does not name the monitor")
    ends = [millis(one.says["endsAt"]) for one in steps]
    require(all(planned > ended for planned, ended in pairwise(ends)), "the end does not shorten")
    require(millis(named["startsAt"]) <= ends[-1] == millis(named["endsAt"]), "wrong endsAt")
    return times[0]


def _check_exclusion(
    report: Statement, named: Json, announced: int, incidents: list[Incident]
) -> None:
    if named["excludedFrom"] is None:
        return
    require(named["uptime"] == "excluded", "maintenance that counts is excluded")
    start = millis(named["excludedFrom"])
    require(start >= max(millis(named["startsAt"]), announced), "excluded too early")
    if not _is_measured(report.says) and not report.ring.is_witnessed:
        return
    for incident in incidents:
        began = millis(incident.first.says["rounds"][0]["openedAt"])
        ended = millis(incident.newest.says["resolvedAt"] or named["endsAt"])
        require(not began < announced < ended or start >= ended, "announced into an outage")


def _lasted(incident: Incident, period: Span, excluded: list[Span]) -> dict[str, int]:
    """The down and partial time that the records state, in the period and outside maintenance."""
    steps = [one.says for one in incident.records if one.says["step"] in ("open", "update")]
    resolved_at = incident.newest.says["resolvedAt"]
    changes = [millis(step["rounds"][-1]["closedAt"]) for step in steps]
    changes.append(millis(resolved_at) if resolved_at else period[1])
    require(changes[0] < period[1] and changes[-1] > period[0], "an incident of another period")
    lasted = {"downMs": 0, "partialMs": 0}
    for step, (start, end) in zip(steps, pairwise(changes)):
        start, end = max(start, period[0]), min(end, period[1])
        lasted[f"{step['verdict']}Ms"] += max(0, end - start) - covered_ms((start, end), excluded)
    return lasted


def _check_time(report: Statement, incidents: list[Incident]) -> None:
    says, time = report.says, report.says["time"]
    start, end = period = millis(says["from"]), millis(says["to"])
    require(start < end <= report.recorded_at, "the period had not ended")
    require(sum(time.values()) == end - start, "the time does not add up to the period")
    excluded = excluded_in(says)
    require(time.get("maintenanceMs", 0) == covered_ms(period, excluded), "wrong maintenanceMs")
    if time.get("maintenanceMs"):
        require(says["policy"]["excluded"] != "unknown-and-unmeasured", "against its own policy")
    for named, incident in zip(says["incidents"], incidents):
        for field in ("openedAt", "resolvedAt"):
            require(named[field] == incident.newest.says[field], f"another {field}")
        lasted = _lasted(incident, period, excluded)
        if _is_measured(says):
            require(named["downMs"] + named["partialMs"] <= sum(lasted.values()), "too much time")
        else:
            require(lasted.items() <= named.items(), "not the time that the records state")
    require_distinct([named["incident"] for named in says["incidents"]], "incident")
    for earlier, later in pairwise(says["incidents"]):
        resolved_at = earlier["resolvedAt"]
        require(resolved_at and resolved_at <= later["openedAt"], "incidents overlap")
    require(time["downMs"] == sum(one["downMs"] for one in says["incidents"]), "wrong downMs")
    partial = sum(one["partialMs"] for one in says["incidents"])
    require(time["partialMs"] >= partial, "wrong partialMs")


def _check_figure(says: Json) -> None:
    time = says["time"]
    left_out = time.get("maintenanceMs", 0) + time["unknownMs"] + time["unmeasuredMs"]
    counted = sum(time.values()) - left_out
    down = time["downMs"] + (time["unconfirmedDownMs"] if _is_measured(says) else 0)
    ppm = (counted - down) * 1_000_000 // counted if counted else None
    figure = {"countedMs": counted, "downMs": down, "availabilityPpm": ppm}
    require(says["figure"] == figure, "wrong figure")
    if "sla" in says:
        require(says["sla"]["creditPpm"] == credit_of(says), "wrong credit")


def _log_checks(report: Statement, text: str | None, trust: Trust) -> Iterator[str]:
    yield "log.inclusion"
    if not report.ring.has_log:
        require(text is None, "a proof without a log")
        yield "keyring.revocation"
        trust.check_not_revoked(report, None)
        return
    proof = Proof(text, report.log_leaf())
    yield "log.signature"
    report.ring.policy.check_proof_note(proof.note)
    yield "keyring.revocation"
    trust.check_not_revoked(report, proof.index)
    yield "witness.policy"
    trust.existed_by(report.ring, proof.note)
    yield "time.bracket"
    trust.check_bracket(report.ring, proof.note, [report.recorded_at])
