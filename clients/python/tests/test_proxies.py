import pytest

from tidemark._login import proxy_for


@pytest.mark.parametrize(
    ("url", "proxy"),
    [
        ("https://api.example", "http://secure:1"),
        ("http://api.example", "http://plain:2"),
        ("https://api.inner.example", None),
        ("https://localhost:8080", None),
        ("http://127.0.0.2", None),
        ("http://[::1]:8080", None),
    ],
)
def test_proxy_follows_the_variables_but_never_takes_loopback(monkeypatch, url, proxy):
    for name, value in {
        "https_proxy": "secure:1",
        "http_proxy": "http://plain:2",
        "no_proxy": "a, .inner.example",
    }.items():
        monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv(name.upper(), value)

    assert proxy_for(url) == proxy
