import os

from trustmonitor import ApiError, Client, read_webhook

api = Client(os.environ["TM_URL"], os.environ["TM_TOKEN"], timeout=240)
monitor = os.environ["MONITOR"]
live = Client(os.environ["BREAKING_URL"], os.environ["TM_TOKEN"], timeout=240)

with live.stream_events(monitor=monitor, type=["incident.opened"]) as events:
    made = api.create_monitor(
        {
            "id": monitor,
            "name": "Café",
            "group": "Shop",
            "url": "https://shop.example/broken",
            "interval": "1s",
            "timeout": "1s",
            "alerts": [],
            "confirm": {"rounds": 1, "after": "0s"},
        }
    )
    print("created", made["name"], made["revision"])
    opened = next(iter(events))
assert opened["type"] == "incident.opened"
print("acknowledged by", api.ack_incident(opened["incident"], {})["actor"])

print("written back", api.replace_monitor(monitor, api.get_monitor(monitor)["spec"])["revision"])
patched = api.update_monitor(monitor, {"url": "https://shop.example/", "group": None}, if_match="*")
print("patched", patched["revision"])

with api.stream_events(
    monitor=monitor, type=["incident.opened", "incident.resolved"], last_event_id=events.last_event_id
) as resumed:
    print(next(iter(resumed))["type"])

print("listed", api.list_monitors(q=monitor, enabled=True, limit=1)["data"][0]["id"])
print("paged", len({agent["id"] for agent in api.list_agents_all(limit=1)}))
first, *others = read_webhook(os.environ["WEBHOOK"])
assert first["type"] == "incident.resolved"
print("notified", first["type"], first["monitor"]["id"], 1 + len(others))
try:
    api.delete_monitor("none")
except ApiError as error:
    print("refused", error.status, error.problem and error.problem["code"])
