"""The table at the top of Measurements.md, which summary.py derives from the tables below it.

The comparisons are fixed, and each verdict is computed. So a new run cannot leave a loss out.
"""

import re
from typing import NamedTuple

Row = dict[str, str]
# The tables of each section of Measurements.md, by the section's heading.
Page = dict[str, list[list[Row]]]

SERVICE: str = "A service with three instances"
# Runs differ by about this factor, so a smaller difference counts as level.
NOISE: float = 1.1
# For each of Tern's ways to write, the way of each peer that does the same work.
EQUAL_WAYS: dict[str, dict[str, str]] = {
    "Valkey": {"closure": "WATCH", "procedure": "script"},
    "PostgreSQL": {"closure": "statements", "procedure": "function"},
}


class Comparison(NamedTuple):
    title: str
    section: str
    peer: str
    # Tern's figure divided by the peer's, for each row that the comparison covers.
    ratios: list[float]
    is_rate: bool

    def verdict(self) -> str:
        gains: list[float] = [ratio if self.is_rate else 1 / ratio for ratio in self.ratios]
        wins: bool = max(gains) > NOISE
        loses: bool = min(gains) < 1 / NOISE
        if loses:
            return "**wins some, loses some**" if wins else "**loses**"
        if not wins:
            return "is level"
        return "wins" if min(gains) > NOISE else "wins or is level"

    def cells(self) -> list[str]:
        anchor: str = re.sub(r"[^a-z0-9 ]", "", self.section.lower()).replace(" ", "-")
        least: str = f"{min(self.ratios):.2f}"
        greatest: str = f"{max(self.ratios):.2f}"
        figure: str = least if least == greatest else f"{least} to {greatest}"
        return [f"[{self.title}](#{anchor})", self.peer, figure, self.verdict()]


def median(cell: str) -> float:
    """The first number of a cell such as `1.48 (1.32-1.63)`."""
    return float(cell.split()[0])


def service_ratios(rows: list[Row], *, mixes: str, peer: str, column: str, own_way: str | None = None) -> list[float]:
    """Compares each of Tern's rows in these mixes with the peer's row for the same work."""
    figures: dict[tuple[str, str], str] = {(next(iter(row.values()))[0], row["way"]): row[column] for row in rows}
    ratios: list[float] = []
    for mix in mixes:
        for way, equal_way in EQUAL_WAYS[peer].items():
            own: str | None = figures.get((mix, f"Tern, {way}"))
            if not own or own_way not in (None, way):
                continue
            # The mixes that hardly write have only the peer's fastest way.
            fastest: str | None = figures.get((mix, f"{peer}, {EQUAL_WAYS[peer]['procedure']}"))
            other: str | None = figures.get((mix, f"{peer}, {equal_way}"), fastest)
            if other:
                ratios.append(median(own) / median(other))
    return ratios


def service_comparisons(page: Page) -> list[Comparison]:
    rates, latencies = page[SERVICE]

    def rate(title: str, *, mixes: str, column: str, peer: str = "Valkey") -> Comparison:
        ratios: list[float] = service_ratios(rates, mixes=mixes, peer=peer, column=column)
        return Comparison(title, SERVICE, peer, ratios, is_rate=True)

    def latency(title: str, *, mixes: str, column: str, own_way: str | None = None) -> Comparison:
        ratios: list[float] = service_ratios(latencies, mixes=mixes, peer="Valkey", column=column, own_way=own_way)
        return Comparison(title, SERVICE, "Valkey", ratios, is_rate=False)

    # The columns `… / Valkey` are paired within each round, and are 1 in Valkey's rows.
    return [
        rate("greatest rate of a service that mostly reads", mixes="BE", column="greatest / Valkey"),
        rate("greatest rate of a service that writes much", mixes="AT", column="greatest / Valkey"),
        rate("rate of a service that mostly reads, with p99 below 20 ms", mixes="BE", column="bounded / Valkey"),
        rate("rate of a service that writes much, with p99 below 20 ms", mixes="AT", column="bounded / Valkey"),
        rate("greatest rate of a service", mixes="ABET", column="greatest / Valkey", peer="PostgreSQL"),
        latency("median time of a read", mixes="ABE", column="read p50 ms"),
        latency("median time of a write by a closure", mixes="AT", column="write p50 ms", own_way="closure"),
        latency("median time of a write by a procedure", mixes="AT", column="write p50 ms", own_way="procedure"),
        latency("p99 of a write's time in a service that writes much", mixes="AT", column="write p99 ms"),
    ]


def server_comparisons(page: Page) -> list[Comparison]:
    peers: str = "Valkey, Redis"

    def column(section: str, name: str, *, ending: str = "") -> list[float]:
        """A column of the section's first table, in the rows whose first cell has that ending."""
        rows: list[Row] = [row for row in page[section][0] if next(iter(row.values())).endswith(ending)]
        return [median(row[name]) for row in rows]

    faults: str = "A leader that fails or goes silent"
    pauses: list[float] = [median(row["Tern"]) / median(row["etcd"]) for row in page[faults][0] if "etcd" in row]
    return [
        Comparison("rate of Redis commands, one at a time", "Throughput", peers, column("Throughput", "`-P 1`"), is_rate=True),
        Comparison("rate of Redis commands in pipelines of 16", "Throughput", peers, column("Throughput", "`-P 16`"), is_rate=True),
        Comparison("processor time for a value of 1 MB", "Large values", peers, column("Large values", "CPU", ending="1024 KB"),
                   is_rate=False),
        Comparison("rate of commands with values of 64 KB, in pipelines of 16", "Large values", peers,
                   column("Large values", "`-P 16`", ending="64 KB"), is_rate=True),
        Comparison("memory of a large dataset", "Memory", peers, column("Memory", "ratio"), is_rate=False),
        Comparison("time without writes after a leader fails", faults, "etcd", pauses, is_rate=False),
    ]


def rows(page: Page) -> list[list[str]]:
    """Leaves out the comparisons with a peer that was not measured."""
    comparisons: list[Comparison] = service_comparisons(page) + server_comparisons(page)
    return [comparison.cells() for comparison in comparisons if comparison.ratios]
