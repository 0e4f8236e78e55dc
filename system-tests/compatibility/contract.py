"""What a version of Tidemark offers to programs, as lines of text that can be compared."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass
class Contract:
    # What programs can rely on. A later version must have each line.
    offers: set[str] = field(default_factory=set)
    # What programs must provide, and the offer that they need it for. A later version adds none to an old offer.
    demands: dict[str, str] = field(default_factory=dict)

    def broken_by(self, later: Contract) -> list[str]:
        lost = [f"gone or changed: {line}" for line in self.offers - later.offers]
        added = [
            f"newly required: {line}"
            for line, offer in later.demands.items()
            if offer in self.offers and line not in self.demands
        ]
        return sorted(lost + added)
