# Does what ?do= says. `measured` stands in for prometheus-fastapi-instrumentator, with its default names, labels and buckets.
import asyncio
import os

import uvicorn
from fastapi import FastAPI, Response
from prometheus_client import Counter, Histogram, generate_latest

FINE = [0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, *(n / 2 for n in range(2, 11)), 7.5, 10, 30, 60]
count = Counter("http_requests_total", "", ["method", "status", "handler"])
fine = Histogram("http_request_duration_highr_seconds", "", buckets=FINE)
coarse = Histogram("http_request_duration_seconds", "", ["method", "handler"], buckets=[0.1, 0.5, 1])
app = FastAPI()


async def measured(scope, receive, send):
    async def counting(message):
        if "status" in message:
            count.labels("GET", f"{message['status'] // 100}xx", scope["path"]).inc()
        await send(message)

    with fine.time(), coarse.labels("GET", scope["path"]).time():
        await app(scope, receive, counting)


@app.get("/metrics")
def metrics():
    return Response(generate_latest())


@app.get("/")
async def root(do: str):
    if do == "crash":
        raise RuntimeError(do)
    await asyncio.sleep({"slow": 2, "hang": 3600}.get(do, 0))
    return Response(status_code=int(do) if do.isdigit() else 200)


uvicorn.run(measured, lifespan="off", host="127.0.0.1", port=int(os.environ["PORT"]), log_level="critical")
