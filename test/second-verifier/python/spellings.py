"""What the values of a signed definition stand for, by the table of spellings in docs/evidence.md.

Each line of input is a definition. Each line of output is a JSON list of `PATH NAME: VALUE`.
"""

import json
import sys
from collections.abc import Iterator
from pathlib import Path

SPECIFICATION = Path(__file__).parents[3] / "docs" / "evidence.md"
REST = "\u2026"


def read_table() -> list[list[str]]:
    text = SPECIFICATION.read_text(encoding="utf-8")
    lines = text.split("<!-- generated: spellings -->")[1].strip().split("\n\n")[0].splitlines()[2:]
    return [[cell.strip().strip("`") for cell in line.strip("|").split("|")] for line in lines]


def leaves(value: object, keys: tuple[str, ...] = ()) -> Iterator[tuple[tuple[str, ...], str]]:
    if isinstance(value, dict | list):
        for key, member in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(member, (*keys, str(key)))
    else:
        yield keys, value if isinstance(value, str) else json.dumps(value)


def meanings(definition: dict, table: list[list[str]]) -> Iterator[str]:
    for keys, value in leaves(definition):
        names = "." + ".".join(key for key in keys if not key.isdigit())
        for field, signed, unless, means in table:
            start = signed.removesuffix(REST)
            matches = value.startswith(start) if signed.endswith(REST) else value == signed
            if names.endswith("." + field) and matches and unless not in definition["retries"]["classes"]:
                yield f"{'.'.join(keys)} {means.replace(REST, value[len(start) :])}"


if __name__ == "__main__":
    rows = read_table()
    for line in sys.stdin:
        print(json.dumps(list(meanings(json.loads(line), rows))))
