"""HTTP and server-sent events for the generated client, with the standard library only."""

import json
import time
from collections.abc import Callable, Iterator
from http.client import HTTPException, HTTPResponse
from typing import TYPE_CHECKING, Any, Generic, Self, TypeVar
from urllib.error import HTTPError
from urllib.parse import quote, urlencode
from urllib.request import Request, urlopen

if TYPE_CHECKING:
    from . import Problem

T = TypeVar("T")
Values = dict[str, Any]
RECONNECT_SECONDS = 2


class ApiError(Exception):
    """The request was refused. `problem` is None if something else answered, such as a proxy."""

    def __init__(self, error: HTTPError) -> None:
        is_problem = error.headers.get_content_type() == "application/problem+json"
        self.status = error.code
        self.problem: Problem | None = json.load(error) if is_problem else None
        super().__init__(f"HTTP {error.code}: {self.problem['detail'] if self.problem else error.reason}")


class StreamEnded(Exception):
    """`event` is `stream.ended` if the token lost access, `stream.reset` if missed events have expired."""

    def __init__(self, event: str, reason: str) -> None:
        super().__init__(reason)
        self.event = event


class Events(Generic[T]):
    """A stream that reconnects and replays what it missed. To resume it in another process, pass on `last_event_id`."""

    def __init__(self, request: Request, send: Callable[[Request], HTTPResponse]) -> None:
        self._request = request
        self._send = send
        self._is_closed = False
        self._connect()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._is_closed = True
        self._response.close()

    def __iter__(self) -> Iterator[T]:
        while not self._is_closed:
            try:
                yield from self._read()
            except (OSError, HTTPException):
                pass
            self._response.close()
            self._reconnect()

    def _connect(self) -> None:
        self._response = self._send(self._request)
        self.last_event_id = self._response.getheader("Last-Event-ID")

    def _reconnect(self) -> None:
        self._request.add_header("Last-Event-ID", self.last_event_id or "")
        while not self._is_closed:
            time.sleep(RECONNECT_SECONDS)
            try:
                return self._connect()
            except ApiError as error:
                if error.status < 500 and error.status != 429:
                    raise
            except (OSError, HTTPException):
                pass

    def _read(self) -> Iterator[T]:
        fields: dict[str, str] = {}
        for line in self._response:
            if line.strip():
                name, _, value = line.decode(errors="replace").partition(":")
                fields[name] = value.strip()
                continue
            self.last_event_id = fields.get("id", self.last_event_id)
            if fields.get("event") in ("stream.ended", "stream.reset"):
                raise StreamEnded(fields["event"], json.loads(fields["data"])["reason"])
            if "data" in fields:
                yield json.loads(fields["data"])
            fields = {}


class Transport:
    def __init__(self, url: str, token: str | None = None, timeout: float = 60) -> None:
        """`timeout` is how many seconds the server may be silent."""
        self._url = url.rstrip("/")
        self._token = token
        self._timeout = timeout

    def _request(
        self, method: str, route: str, path: Values, query: Values, headers: Values, body: object = None
    ) -> Request:
        url = self._url + route.format_map({name: quote(str(value), safe="") for name, value in path.items()})
        search = urlencode(_pairs(query))
        request = Request(f"{url}?{search}" if search else url, headers=dict(_pairs(headers)), method=method)
        if self._token is not None:
            request.add_unredirected_header("Authorization", f"Bearer {self._token}")
        if body is not None:
            request.add_header("Content-Type", "application/json")
            request.data = json.dumps(body).encode()
        return request

    def _open(self, request: Request) -> HTTPResponse:
        try:
            return urlopen(request, timeout=self._timeout)
        except HTTPError as error:
            with error:
                raise ApiError(error) from None

    def _bytes(self, request: Request) -> bytes:
        with self._open(request) as response:
            return response.read()

    def _json(self, request: Request) -> Any:
        return json.loads(self._bytes(request))

    def _events(self, request: Request) -> Events[Any]:
        request.add_header("Accept", "text/event-stream")
        return Events(request, self._open)

    def _pages(self, request_after: Callable[[str | None], Request], cursor: str | None) -> Iterator[Any]:
        while True:
            page = self._json(request_after(cursor))
            yield from page["data"]
            cursor = page["nextCursor"]
            if cursor is None:
                return


def _pairs(values: Values) -> list[tuple[str, str]]:
    return [
        (name, one if isinstance(one, str) else json.dumps(one))
        for name, value in values.items()
        if value is not None
        for one in (value if isinstance(value, list) else [value])
    ]
