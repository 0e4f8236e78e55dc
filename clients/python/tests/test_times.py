import json
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from tidemark._client import _retention_ms
from tidemark._times import EPOCH, local_text, time_ms

CASES = json.loads((Path(__file__).parents[2] / "tests/time-cases.json").read_text())


def ms_of(instant):
    return (datetime.fromisoformat(instant.replace("Z", "+00:00")) - EPOCH) // timedelta(milliseconds=1)


@pytest.mark.parametrize(("text", "instant"), CASES["times"].items())
def test_time_has_its_shared_meaning(monkeypatch, text, instant):
    monkeypatch.setattr("time.time_ns", lambda: ms_of(CASES["now"]) * 1_000_000)

    assert time_ms(text) == ms_of(instant)


@pytest.mark.parametrize("text", [*CASES["refused_times"], *CASES["times_of_the_cli"]])
def test_unclear_time_is_refused(text):
    with pytest.raises(ValueError, match="not an unambiguous time"):
        time_ms(text)


@pytest.mark.parametrize(("text", "local"), CASES["local_times"].items())
def test_time_without_a_zone_is_left_to_the_zone_of_stats(text, local):
    assert local_text(text) == local


@pytest.mark.parametrize(("text", "ms"), CASES["durations"].items())
def test_duration_has_its_shared_meaning(text, ms):
    assert _retention_ms(text) == ms


@pytest.mark.parametrize("text", CASES["refused_durations"])
def test_unclear_duration_is_refused(text):
    with pytest.raises(ValueError, match="not a valid retention"):
        _retention_ms(text)
