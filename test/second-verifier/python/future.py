"""The check against the reader's clock."""

from documents import Json, envelopes_in, from_base64, millis, parse, require
from envelopes import STATEMENT_TYPE
from formats import statement_kind

MAX_AHEAD_MS = 600_000


def check_future(file: Json, now_ms: int) -> None:
    for one in envelopes_in(file):
        if one["payloadType"] == STATEMENT_TYPE:
            says = parse(from_base64(one["payload"]), statement_kind(one))["predicate"]
            require(millis(says["recordedAt"]) <= now_ms + MAX_AHEAD_MS, "dated in the future")
