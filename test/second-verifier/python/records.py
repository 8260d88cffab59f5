"""Records: their chain, subjects and times, and the rules that they applied."""

from fnmatch import fnmatchcase
from itertools import pairwise

from documents import CLOCK_SKEW_MS, Json, canonical, millis, require, sha256
from trust import Statement, Trust

MAX_PLUGIN_NAME = 1800
ROUND_ID_SKEW_MS = 5000


def check_chain(records: list[Statement]) -> None:
    first = records[0].says
    require(first["step"] == "open" and first["previous"] is None, "the first record is missing")
    require(first["resolvedAt"] is None, "resolved when it opens")
    for record in records:
        record.check_network()
        is_amend = record.says["step"] == "amend"
        require(("amendment" in record.says) == is_amend, "amendment does not fit the step")
    for before, record in pairwise(records):
        old, new = before.says, record.says
        require(new["previous"] == before.digest, "previous is not the record before")
        for field in ("network", "incident", "monitor", "openedAt"):
            require(new[field] == old[field], f"{field} changed")
        require(new["revision"] >= old["revision"], "the revision fell")
        require(new["step"] != "open", "opened twice")
        if old["resolvedAt"] is not None:
            require(new["step"] == "amend", "a step after the end")
            require(new["resolvedAt"] == old["resolvedAt"], "resolvedAt changed")
        elif new["step"] == "amend":
            require(new["resolvedAt"] in (None, new["recordedAt"]), "resolved at another time")
        else:
            is_resolved = new["resolvedAt"] is not None
            require(is_resolved == (new["step"] == "resolve"), "resolvedAt does not fit the step")


def match_definitions(records: list[Statement], definitions: list[Json]) -> list[Json]:
    """Returns the definition of each record."""
    digests = [sha256(canonical(definition)).hex() for definition in definitions]
    named = [record.subject["digest"]["sha256"] for record in records]
    require(digests == list(dict.fromkeys(named)), "not the definitions that the records name")
    matched = [definitions[digests.index(digest)] for digest in named]
    for record, definition in zip(records, matched):
        require(record.subject["name"] == _target(definition), "the subject is another target")
    return matched


def _target(definition: Json) -> str:
    match definition:
        case {"type": "http" | "websocket", "url": str(url)}:
            return url
        case {"type": kind, "host": host, "port": port}:
            return f"{kind}://[{host}]:{port}" if ":" in host else f"{kind}://{host}:{port}"
        case {"host": host, "dns": dns}:
            return f"dns:{host}?type={dns['recordType']}"
        case {"host": host, "dnssec": dns}:
            return f"dnssec:{host}?type={dns['recordType']}"
        case {"type": "icmp", "host": host}:
            return f"icmp://{host}"
        case {"journey": {"steps": steps}}:
            return f"{steps[0]['url']} ({len(steps)} step{'' if len(steps) == 1 else 's'})"
        case {"type": "browser"}:
            return _browser_target(definition | definition.get("browser", {}))
        case {"heartbeat": {"periodMs": period}}:
            return f"heartbeat every {str(period / 1000).removesuffix('.0')}s"
        case {"heartbeat": {"cron": cron, "timezone": timezone}}:
            return f"heartbeat at {cron} ({timezone})"
        case {"plugin": plugin}:
            name = f"plugin:{plugin['name']}"
            for key, value in sorted(plugin["arguments"].items()):
                longer = f"{name}{'&' if '?' in name else '?'}{key}={value}"
                if isinstance(value, str) and len(longer) <= MAX_PLUGIN_NAME:
                    name = longer
            return name
    raise NotImplementedError(f"checks of type {definition['type']}")


def _browser_target(check: Json) -> str:
    url, steps = check.get("url"), check.get("steps", [])
    count = len(steps) + bool(url)
    return f"{url or steps[0]['open']} (browser{'' if count == 1 else f', {count} steps'})"


def check_times(records: list[Statement]) -> None:
    require(all(a.recorded_at <= b.recorded_at for a, b in pairwise(records)), "out of order")
    for record in records:
        says = record.says
        _check_round_times(record)
        for time in (says["openedAt"], says["resolvedAt"] or says["openedAt"]):
            require(millis(time) <= record.recorded_at, "a time is after recordedAt")
        require((says["resolvedAt"] or says["openedAt"]) >= says["openedAt"], "ends too early")
        if field := {"open": "openedAt", "resolve": "resolvedAt"}.get(says["step"]):
            last_close = says["rounds"] and says["rounds"][-1]["closedAt"]
            require(says[field] == last_close, f"{field} is not the close of the last round")


def _check_round_times(record: Statement) -> None:
    openings = [millis(one["openedAt"]) for one in record.says["rounds"]]
    require(openings == sorted(openings), "the rounds are out of order")
    for one, opened in zip(record.says["rounds"], openings):
        require(opened <= millis(one["closedAt"]) <= record.recorded_at, "wrong closedAt")
        in_id = int(one["round"].replace("-", "")[:12], 16)
        require(abs(opened - in_id) <= ROUND_ID_SKEW_MS, "a round's id has another time")


def check_rules(records: list[Statement], rules: list[Json], trust: Trust) -> None:
    """The default of Rules and markers: a rule that is missing or late refuses nothing."""
    decided = [record for record in records if record.says["step"] != "amend"]
    revision = 0
    for logged in rules:
        rule = Statement(logged["envelope"], "RuleStatement", trust.rings)
        trust.check_in_force(rule)
        seen_at = trust.logged_by(rule, logged["tlogProof"])
        require(seen_at is None or rule.recorded_at <= seen_at + CLOCK_SKEW_MS, "postdated rule")
        require(rule.says["revision"] > revision, "the rules are out of order")
        revision = rule.says["revision"]
        bound = [record for record in decided if record.says["revision"] == revision]
        require(bound, "no record has the rule's revision")
        for record in bound:
            require(record.subject == rule.subject, "the rule has another subject")
            for field in ("network", "monitor", "policy"):
                require(record.says[field] == rule.says[field], f"the rule has another {field}")
            for member in record.says["members"]:
                matches = (fnmatchcase(member["region"], one) for one in rule.says["regions"])
                require(any(matches), "the rule does not name a member's region")
