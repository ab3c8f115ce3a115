"""The commands that a member of a cluster may answer differently from one server. The manual has the only list."""

import functools
import pathlib
import re

PAGE = pathlib.Path(__file__).resolve().parents[3] / "Sources/Tern/Tern.docc/FromRedis/Clients.md"
HEADING = "### Differences from one server"


@functools.cache
def listed() -> frozenset[str]:
    """The names in the table's first column, such as CONFIG and CLIENT LIST."""
    section = PAGE.read_text(encoding="utf-8").partition(f"\n{HEADING}\n")[2].partition("\n#")[0]
    cells = [line.split("|")[1] for line in section.splitlines() if line.startswith("|")]
    names = frozenset(name for cell in cells for name in re.findall(r"`([A-Z][A-Z._ -]*)`", cell))
    if not names:
        raise LookupError(f"{PAGE} has no table of commands under '{HEADING}'")
    return names


def differs(*words: object) -> bool:
    """Whether the table lists this command, or this subcommand of it."""
    return any(" ".join(map(str, words[:count])) in listed() for count in (1, 2))
