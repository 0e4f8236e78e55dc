"""Fetches the pages of a read."""

from __future__ import annotations

import threading
from contextlib import suppress
from typing import Any

from ._connections import Cancellation
from ._errors import TidemarkError
from ._http import OUTAGE_PAUSE_S, Http, is_outage
from ._log import warn

Page = dict[str, Any]

# Text comes as it is, and all else as base64. So the stored bytes are known, and records with a schema are decoded too.
FORMATS = {"key_format": "string", "value_format": "string"}
# A server lets requests of the lowest priority wait, so that writes keep their places.
_AFTER_WRITES = {"Priority": "u=7"}


def held_back_of(page: Page) -> dict[int, int]:
    return {each["partition_id"]: each["offsets"] for each in page.get("held_back", ()) if each["may_be_in_range"]}


class Pages:
    """One thread fetches at a time. Any thread may cancel."""

    def __init__(
        self, http: Http, topic_path: str, max_wait_ms: int = 0, keeps_trying: bool = False, is_split: bool = False
    ) -> None:
        self.cancellation = Cancellation()
        self.is_split = is_split
        self._http = http
        self._path = topic_path + "/records:read"
        self._max_wait_ms = max_wait_ms
        self._keeps_trying = keeps_trying
        self._ahead: tuple[dict[str, Any], threading.Thread, list[Page]] | None = None

    def fetch(self, request: dict[str, Any], may_wait: bool) -> Page | None:
        """Returns None after a cancellation."""
        if ahead := self._ahead:
            self._ahead = None
            asked, thread, found = ahead
            thread.join()
            if found and asked == request:
                return found[0]
        while not self.cancellation.is_cancelled:
            try:
                return self._request(request, self._max_wait_ms if may_wait else 0)
            except TidemarkError as error:
                if self.cancellation.is_cancelled:
                    break
                if not (self._keeps_trying and is_outage(error)):
                    raise
                warn(f"The follower continues after this error: {error}")
                self.cancellation.sleep(OUTAGE_PAUSE_S)
        return None

    def fetch_ahead(self, request: dict[str, Any]) -> None:
        """If this fails, `fetch` makes the request itself, and so reports the error."""
        found: list[Page] = []

        def run() -> None:
            with suppress(TidemarkError):
                found.append(self._request(request, 0))

        thread = threading.Thread(target=run, name="tidemark-reader", daemon=True)
        thread.start()
        self._ahead = (request, thread, found)

    def _request(self, request: dict[str, Any], wait_ms: int) -> Page:
        fields = {**FORMATS, **request, "max_wait_ms": wait_ms or None}
        body = {name: value for name, value in fields.items() if value is not None}
        deadline = self._http.deadline(wait_ms)
        headers = _AFTER_WRITES if self.is_split else {}
        page = self._http.json(
            "POST", self._path, body, headers=headers, deadline=deadline, cancellation=self.cancellation
        )
        if not isinstance(page, dict) or page.get("kind") != "KafkaRecordPage":
            raise self._http.strange_answer()
        return page
