_MAX_REMEMBERED = 1000

_warned: dict[str, object] = {}


def warn(message: str, failure: BaseException | None = None) -> None:
    """Writes to the logger "tidemark"."""
    # Most programs never get here, and the import would slow their start.
    import logging

    logging.getLogger("tidemark").warning("%s", message, exc_info=failure)


def warn_once(message: str, detail: str = "") -> None:
    """Writes each message once in a process, also if threads race."""
    if len(_warned) < _MAX_REMEMBERED and _warned.setdefault(message, own := object()) is own:
        warn(message + detail)
