"""What a version of Tidemark offers to programs, as lines of text that can be compared."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass
class Contract:
    # What programs can rely on. A later version must have each line.
    offers: set[str] = field(default_factory=set)
    # What programs must provide, and the offer that they need it for. A later version adds none to an old offer.
    demands: dict[str, str] = field(default_factory=dict)

    def within(self, part: str) -> Contract:
        """Begins each line with the name of a part, so that an equal line of another part cannot stand for it."""
        return Contract(
            {f"{part}: {line}" for line in self.offers},
            {f"{part}: {line}": f"{part}: {offer}" for line, offer in self.demands.items()},
        )

    def broken_by(self, later: Contract) -> list[str]:
        lost = [f"gone or changed: {line}" for line in self.offers - later.offers]
        added = [
            f"newly required: {line}"
            for line, offer in later.demands.items()
            if offer in self.offers and line not in self.demands
        ]
        return sorted(lost + added)
