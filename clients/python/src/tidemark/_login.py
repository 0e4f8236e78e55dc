"""Where the API is, and who calls it. The rules are those of the commands."""

from __future__ import annotations

import os
import re
from base64 import b64encode
from collections.abc import Callable
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, urlsplit

from ._errors import TidemarkError

Secret = str | Callable[[], str]

_GATEWAY = r".*\.execute-api\.([a-z0-9-]+)\.amazonaws\.com(\.cn)?"
_THIS_MACHINE = r"localhost|127(\.\d{1,3}){3}|::1"


class Login(NamedTuple):
    headers: Callable[[str, str, bytes], dict[str, str]]
    """Returns the headers for a method, URL and body."""
    advice: str
    """What to check after status 401, or after a 403 of a gateway."""
    can_renew: bool = False


def variable(name: str) -> str | None:
    return os.environ.get(name, "").strip() or None


def checked_url(given: str | None, expects_tls: bool) -> str:
    text = given or variable("TIDEMARK_URL") or ("https://localhost:8080" if expects_tls else "http://127.0.0.1:8080")
    url = (text if "://" in text else f"{'https' if expects_tls else 'http'}://{text}").rstrip("/")
    # The message leaves out the URL, which may have a password.
    parts = re.fullmatch(r"https?://(?:[\w.-]+|\[[\da-fA-F:.]+\])(?::(\d{1,5}))?(/[^\s?#]*)?", url)
    if not parts or int(parts[1] or 0) > 65535:
        raise TidemarkError("The URL must look like http://127.0.0.1:8080, without a user or a query.")
    return url


def proxy_for(url: str) -> str | None:
    """Follows HTTPS_PROXY, HTTP_PROXY and NO_PROXY as botocore does. Loopback never goes through a proxy."""
    parts = urlsplit(url)
    # Most programs have no proxy, and the import would slow their start.
    if re.fullmatch(_THIS_MACHINE, parts.hostname or "") or f"{parts.scheme}_proxy" not in map(str.lower, os.environ):
        return None
    from urllib.request import getproxies, proxy_bypass

    proxy = None if proxy_bypass(parts.netloc) else getproxies().get(parts.scheme)
    return proxy and (proxy if "://" in proxy else "http://" + proxy)


def choose(
    url: str, token: Secret | None, user: str | None, password: Secret | None, sign: bool, credentials: Any
) -> Login:
    """Prefers an argument to each variable of the environment."""
    parts = urlsplit(url)
    gateway = re.fullmatch(_GATEWAY, parts.hostname or "")
    sign = sign or credentials is not None
    if user and (sign or gateway):
        raise TidemarkError(
            "API Gateway does not support a user and a password. Omit the user, or use the URL of a server."
        )
    if not (token or gateway):
        user = user or variable("TIDEMARK_USER")
    token = token or variable("TIDEMARK_TOKEN")
    if sign or (gateway and not token):
        return _signature(gateway[1] if gateway else None, credentials)
    if not user:
        return _token(token) if token else _NOBODY
    if parts.scheme != "https" and not re.fullmatch(_THIS_MACHINE, parts.hostname or ""):
        raise TidemarkError(f"The password would be sent unencrypted to {url}. Use a URL that starts with https://.")
    # Editors add a byte order mark and line ends to the file that fills the variable.
    saved = os.environ.get("TIDEMARK_PASSWORD", "").removeprefix("\ufeff").rstrip("\r\n")
    return _password(user, password or saved)


_NOBODY = Login(
    lambda *_: {},
    "Authentication is required. Set TIDEMARK_USER and TIDEMARK_PASSWORD, or TIDEMARK_TOKEN."
    " For an API Gateway with a custom domain, pass sign=True.",
)


def _token(token: Secret) -> Login:
    def headers(*_: object) -> dict[str, str]:
        text = token() if callable(token) else token
        if not re.fullmatch(r"[!-~]+", text):
            raise TidemarkError('Pass only the token, without "Bearer" and without spaces.')
        return {"Authorization": f"Bearer {text}"}

    return Login(headers, "The token has expired, is not valid, or lacks the scope for this call.", callable(token))


def _password(user: str, password: Secret) -> Login:
    if ":" in user or not password:
        raise TidemarkError("Set TIDEMARK_USER to the user name only, and TIDEMARK_PASSWORD to the password.")

    def headers(*_: object) -> dict[str, str]:
        pair = f"{user}:{password() if callable(password) else password}"
        return {"Authorization": f"Basic {b64encode(pair.encode()).decode()}"}

    return Login(headers, f"The name or the password of {user} is wrong.")


def _signature(region: str | None, credentials: Any) -> Login:
    # botocore takes long to import, and only a signature needs it.
    try:
        from botocore.auth import SigV4Auth
        from botocore.awsrequest import AWSRequest
        from botocore.session import Session
    except ImportError:
        raise TidemarkError(
            "Signing requests requires the package botocore. Install it, or the extra tidemark[aws]."
        ) from None

    session = Session()
    region = region or variable("AWS_REGION") or session.get_config_variable("region")
    if not region:
        raise TidemarkError("Signing requests requires the region of the API. Set AWS_REGION.")
    source = credentials or session.get_credentials()
    if source is None:
        raise TidemarkError("No AWS credentials were found. Set AWS_PROFILE, or log in with the AWS CLI.")

    def headers(method: str, url: str, body: bytes) -> dict[str, str]:
        current = source() if callable(source) else source
        # botocore signs a query in the URL as it stands, but AWS first encodes each name and value.
        address, _, query = url.partition("?")
        request = AWSRequest(method, address, data=body, params=parse_qsl(query, keep_blank_values=True))
        SigV4Auth(current.get_frozen_credentials(), "execute-api", region).add_auth(request)
        return dict(request.headers)

    return Login(
        headers,
        "Your AWS identity needs the IAM permission execute-api:Invoke for this call, and credentials that have not"
        " expired.",
    )
