"""Conventions: canonical JSON, base64, times, and the published JSON Schema."""

import base64
import hashlib
import json
import re
from datetime import UTC, datetime, timedelta
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

# An object whose shape the schema has checked.
Json = dict[str, Any]

CLOCK_SKEW_MS = 120_000
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
HOUR_MS = 3_600_000
MAX_COMMAS = 1_500_000
MAX_CONTAINERS = 500_000
MAX_DEPTH = 16
MAX_FILE_BYTES = 64 * 1024 * 1024
SCHEMA = json.loads((Path(__file__).parents[3] / "docs/evidence.schema.json").read_bytes())
TYPES = {
    "object": dict,
    "array": list,
    "string": str,
    "integer": int,
    "number": int,
    "boolean": bool,
    "null": type(None),
}


class Refused(Exception):
    """The evidence breaks a rule. Any other exception is a bug of this verifier."""


def require(condition: object, otherwise: str) -> None:
    if not condition:
        raise Refused(otherwise)


def require_distinct(values: list[Any], what: str) -> None:
    require(len(set(values)) == len(values), f"duplicate {what}")


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def to_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def to_base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def from_base64(text: str) -> bytes:
    try:
        data = base64.b64decode(text)
    except ValueError as error:
        raise Refused("invalid base64") from error
    require(to_base64(data) == text, "base64 is not canonical")
    return data


def from_base64url(text: str) -> bytes:
    return from_base64(text.replace("-", "+").replace("_", "/") + "=" * (-len(text) % 4))


def millis(time: str) -> int:
    try:
        since_epoch = datetime.fromisoformat(time) - EPOCH
    except ValueError as error:
        raise Refused(f"{time} is not a time") from error
    return since_epoch // timedelta(milliseconds=1)


def to_time(since_epoch_ms: int) -> str:
    time = EPOCH + timedelta(milliseconds=since_epoch_ms)
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")


def canonical(value: object) -> bytes:
    """RFC 8785, for values without fractions."""
    return json.dumps(_ordered(value, 1), ensure_ascii=False, separators=(",", ":")).encode()


def _ordered(value: object, depth: int) -> object:
    if isinstance(value, dict | list):
        require(depth <= MAX_DEPTH, "nested too deeply")
    if isinstance(value, dict):
        require(all(name.isascii() for name in value), "a field name is not ASCII")
        return {name: _ordered(value[name], depth + 1) for name in sorted(value)}
    if isinstance(value, list):
        return [_ordered(item, depth + 1) for item in value]
    if isinstance(value, int | float):
        require(isinstance(value, int) and abs(value) < 2**53, "a number is not a safe integer")
    return value


@lru_cache(maxsize=1024)
def parse(data: bytes, kind: str) -> Json:
    """Reads a canonical document of the schema `kind`. The result is shared: do not change it."""
    try:
        value: Json = json.loads(data.decode())
        require(canonical(value) == data, f"{kind} is not canonical")
    except (ValueError, RecursionError) as error:
        raise Refused(f"{kind} is not JSON in UTF-8") from error
    require(_matches(value, SCHEMA["$defs"][kind]), f"{kind} does not match the schema")
    return value


def parse_file(data: bytes, kind: str) -> Json:
    require(len(data) <= MAX_FILE_BYTES, "the file is too large")
    bare = re.sub(rb'(?s)"(?:[^"\\]++|\\.)*+"?', b"", data)
    require(bare.count(b"{") + bare.count(b"[") <= MAX_CONTAINERS, "too many objects and lists")
    require(bare.count(b",") <= MAX_COMMAS, "too many values")
    try:
        text = data.decode().removeprefix("\ufeff")
        value = json.loads(text, object_pairs_hook=_each_name_once, parse_float=_whole_number)
        return parse(canonical(value), kind)
    except (ValueError, RecursionError) as error:
        raise Refused(f"{kind} is not JSON in UTF-8") from error


def _each_name_once(pairs: list[tuple[str, Any]]) -> Json:
    require_distinct([name for name, _ in pairs], "name")
    return dict(pairs)


def _whole_number(text: str) -> int:
    require(float(text).is_integer(), "a number is not an integer")
    return int(float(text))


def envelopes_in(value: Any) -> list[Json]:
    """In the order of the canonical text."""
    if isinstance(value, list):
        return [found for item in value for found in envelopes_in(item)]
    if not isinstance(value, dict):
        return []
    if "payloadType" in value:
        return [value]
    return envelopes_in([value[name] for name in sorted(value) if name != "definitions"])


def has_marked_field(value: Json, kind: str) -> bool:
    return _is_marked(value, SCHEMA["$defs"][kind])


def _is_marked(value: Any, schema: Json) -> bool:
    if "$ref" in schema:
        return _is_marked(value, _resolve(schema["$ref"]))
    if schema.get("$comment") == "format 5":
        return True
    if any(_is_marked(value, option) for option in schema.get("anyOf", [])):
        return True
    if isinstance(value, list):
        return "items" in schema and any(_is_marked(item, schema["items"]) for item in value)
    if not isinstance(value, dict):
        return False
    members = schema.get("patternProperties", {}).values()
    if any(_is_marked(one, member) for member in members for one in value.values()):
        return True
    fields = schema.get("properties", {})
    return any(_is_marked(value[name], fields[name]) for name in fields if name in value)


def _matches(value: Any, schema: Json) -> bool:
    return all(_holds(value, keyword, schema) for keyword in schema)


def _holds(value: Any, keyword: str, schema: Json) -> bool:
    wanted = schema[keyword]
    match keyword:
        case "$comment":
            return True
        case "type":
            return type(value) is TYPES[wanted]
        case "pattern":
            return not isinstance(value, str) or bool(_pattern(wanted).search(value))
        case "$ref":
            return _matches(value, _resolve(wanted))
        case "anyOf":
            return any(_matches(value, option) for option in wanted)
        case "const" | "enum":
            options = wanted if keyword == "enum" else [wanted]
            return any(value == option and type(value) is type(option) for option in options)
        case "minimum":
            return not isinstance(value, int) or value >= wanted
        case "maximum":
            return not isinstance(value, int) or value <= wanted
        case "minLength" | "minItems":
            return not isinstance(value, str | list) or len(value) >= wanted
        case "maxLength" | "maxItems" | "maxProperties":
            return not isinstance(value, str | list | dict) or len(value) <= wanted
        case "items":
            return not isinstance(value, list) or all(_matches(item, wanted) for item in value)
        case "required":
            return not isinstance(value, dict) or all(name in value for name in wanted)
        case "properties" | "patternProperties":
            return not isinstance(value, dict) or all(
                _matches(value[name], part) for name in value for part in _parts(name, schema)
            )
        case "additionalProperties" if wanted is False:
            return not isinstance(value, dict) or all(_parts(name, schema) for name in value)
    raise NotImplementedError(f"JSON Schema keyword {keyword}")


def _parts(name: str, schema: Json) -> list[Json]:
    """The schemas that apply to a field."""
    named = [schema["properties"][name]] if name in schema.get("properties", {}) else []
    patterns = schema.get("patternProperties", {})
    return named + [part for source, part in patterns.items() if _pattern(source).search(name)]


@cache
def _pattern(source: str) -> re.Pattern[str]:
    # In ECMA-262, $ does not match before a final line feed, and digits are ASCII.
    return re.compile(re.sub(r"(?<!\\)\$$", r"\\Z", source).replace(r"\d", "[0-9]"))


@cache
def _resolve(pointer: str) -> Any:
    schema = SCHEMA
    for step in pointer.split("/")[1:]:
        schema = schema[int(step)] if isinstance(schema, list) else schema[step]
    return schema
