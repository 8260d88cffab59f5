"""Answers each line {"text", "fromMs", "untilMs"} with the calendar's occurrences: [title, start, end] in ms."""
import json
import sys
from datetime import datetime, timezone

import icalendar
import recurring_ical_events


def ms(value):
    if not isinstance(value, datetime):
        value = datetime(value.year, value.month, value.day)
    return int((value if value.tzinfo else value.replace(tzinfo=timezone.utc)).timestamp() * 1000)


for line in sys.stdin:
    asked = json.loads(line)
    period = [datetime.fromtimestamp(asked[key] / 1000, timezone.utc) for key in ("fromMs", "untilMs")]
    events = recurring_ical_events.of(icalendar.Calendar.from_ical(asked["text"])).between(*period)
    print(json.dumps([[one.get("SUMMARY"), ms(one["DTSTART"].dt), ms(one["DTEND"].dt)] for one in events]), flush=True)
