#!/usr/bin/env python3
"""Measures the processor time of a site's lists in Tern and in PostgreSQL, and fails if their answers differ. See ../README.md."""

import argparse
import contextlib
import ctypes
import functools
import itertools
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import postgres
from servers import LIBC, ROOT, exit_on_sigterm, kill, machine, spawn
from zones import NAMES, Zones

USERS, TAGS, PAGE, VIEWER = 10_000, 1000, 20, 1
# A list's rows, and its processor time in milliseconds.
Answer = tuple[list[str], float]

LAST_PAGE: str = "the last page by offset"
LISTS: dict[str, str] = {
    "newest": "all", "by tag": "tag", "the feed of 500 authors": "feed", "the feed with a tag": "feed-tag", LAST_PAGE: "all",
    "2000 old favourites": "favorites", "all tags": "tags",
}
# The parameters are the viewer, the tag and the offset.
FOLLOWED: tuple[str, ...] = (
    "author IN (SELECT author FROM follows WHERE follower = $1)", "author = ANY (ARRAY(SELECT author FROM follows WHERE follower = $1))")
LIKED: str = "SELECT article FROM favorites WHERE reader = $1"
SOURCES: dict[str, list[str]] = {
    "all": ["articles"],
    "tag": ["tagged WHERE tag = $2"],
    "feed": [f"articles WHERE {followed}" for followed in FOLLOWED],
    "feed-tag": [f"tagged WHERE tag = $2 AND {followed}" for followed in FOLLOWED],
    "favorites": [f"articles WHERE id IN ({LIKED})", f"articles WHERE id = ANY (ARRAY({LIKED}))"],
}
# Jumps from tag to tag in the index, whereas DISTINCT would read all of it.
ALL_TAGS: str = """
WITH RECURSIVE found AS (
  SELECT min(tag) AS tag FROM tagged UNION ALL SELECT (SELECT min(tag) FROM tagged WHERE tag > found.tag) FROM found WHERE tag IS NOT NULL)
SELECT tag FROM found WHERE tag IS NOT NULL"""
# The planner would answer EXISTS by hashing all of the viewer's rows.
DETAILS: str = """
SELECT total, a.id, a.created, tags, title, description, name, bio, (SELECT count(*) FROM favorites WHERE article = a.id),
  coalesce((SELECT 'true' FROM favorites WHERE reader = $1 AND article = a.id), 'false'),
  coalesce((SELECT 'true' FROM follows WHERE follower = $1 AND author = a.author), 'false')
FROM page JOIN articles a USING (id) JOIN users ON users.id = a.author ORDER BY page.created DESC, page.id DESC"""


def statements(name: str) -> list[str]:
    """Equivalent formulations of a list. Each finds the page's ids in an index, and only then reads rows."""
    if name == "tags":
        return [ALL_TAGS]
    counted: list[str] = ["favorites WHERE reader = $1"] if name == "favorites" else SOURCES[name]
    totals: list[str] = ["count(*) OVER ()", *(f"(SELECT count(*) FROM {source})" for source in counted)]
    # With `+ 0`, it sorts the matches instead of walking the index of dates.
    return [f"WITH page AS (SELECT id, created, {total} AS total FROM {source} ORDER BY {order} DESC, id DESC LIMIT {PAGE} OFFSET $3)"
            + DETAILS for source in SOURCES[name] for total in totals for order in ("created", "created + 0")]


def write_tables(folder: Path, articles: int) -> None:
    generator = random.Random(1)

    def skewed(choices: int, count: int, exponent: float = 0.8) -> list[int]:
        return generator.choices(range(1, choices + 1), [rank**-exponent for rank in range(1, choices + 1)], k=count)

    def write_pairs(name: str, viewers: list[int], others: list[int]) -> None:
        pairs = [(VIEWER, target) for target in viewers] + [(generator.randint(VIEWER + 1, USERS), target) for target in others]
        (folder / name).write_text("".join(f"{user}\t{target}\n" for user, target in dict.fromkeys(pairs)))

    (folder / "users").write_text("".join(f"{user}\n" for user in range(1, USERS + 1)))
    tags: list[int] = skewed(TAGS, 3 * articles, exponent=1)
    with open(folder / "articles", "w") as file:
        for i, author in enumerate(skewed(USERS, articles)):
            own: str = " ".join(map(str, dict.fromkeys(tags[3 * i:3 * i + 3])))
            file.write(f"{i + 1}\t{author}\t{1_700_000_000 + 60 * i}\t{own}\n")
    # Popular authors also write more, so the feed has far more than a twentieth of the articles.
    write_pairs("follows", list(dict.fromkeys(skewed(USERS, 5000)))[:500], skewed(USERS, 50_000))
    popular: list[int] = generator.sample(range(1, articles + 1), articles)
    favorites: list[int] = [popular[rank - 1] for rank in skewed(articles, min(2 * articles, 200_000))]
    write_pairs("favorites", generator.sample(range(1, articles // 5 + 1), 2000), favorites)


class Dialogue:
    """A program that answers each request with lines, of which the last begins with `end`."""

    def __init__(self, stack: contextlib.ExitStack, words: list[object], **options: Any) -> None:
        self.process: Any = spawn(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None, text=True, **options)
        stack.callback(kill, self.process)

    def ask(self, request: str) -> list[str]:
        print(request, file=self.process.stdin, flush=True)
        lines: list[str] = []
        for line in self.process.stdout:
            lines.append(line.rstrip("\n"))
            if line.startswith("end"):
                return lines
        sys.exit("\n".join([*lines, f"{self.process.args[0]} has ended"]))


class Tern:
    def __init__(self, stack: contextlib.ExitStack, program: Path, articles: int) -> None:
        self.articles: int = articles
        self.folder: Path = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="tern-lists-")))
        write_tables(self.folder, articles)
        self.dialogue: Dialogue = Dialogue(stack, [program, "--lists"], cwd=self.folder)

    def offset(self, title: str) -> int:
        return self.articles - PAGE if title == LAST_PAGE else 0

    def call(self, title: str) -> Answer:
        *rows, end = self.dialogue.ask(f"{LISTS[title]} {self.offset(title)}")
        return rows, int(end.split()[1]) / 1e3


class Postgres:
    def __init__(self, stack: contextlib.ExitStack, tables: Path) -> None:
        cluster = postgres.Cluster(Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="tern-postgres-"))), Zones(stack, False))
        cluster.create(1)
        cluster.start("primary", NAMES[0], cluster.port, stack)
        words: list[object] = [postgres.program("psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", cluster.address]
        self.dialogue: Dialogue = Dialogue(stack, words, cwd=tables, env=cluster.environment)
        self.run("SET synchronous_commit = local")  # There are no standbys.
        self.run(Path(__file__).with_suffix(".sql").read_text())
        self.clock: ctypes.c_int = ctypes.c_int()
        if LIBC.clock_getcpuclockid(int(self.run("SELECT pg_backend_pid()")[0]), ctypes.byref(self.clock)):
            sys.exit("cannot read the processor time of PostgreSQL")

    def run(self, sql: str) -> list[str]:
        return self.dialogue.ask(f"{sql};\n\\echo end")[:-1]

    def call(self, offset: int) -> Answer:
        began: int = time.clock_gettime_ns(self.clock.value)
        rows: list[str] = self.run(f"EXECUTE list({VIEWER}, 'tag1', {offset})")
        # Another process's clock is only exact once that process sleeps.
        time.sleep(0.0005)
        return rows, (time.clock_gettime_ns(self.clock.value) - began) / 1e6

    def prepare_fastest(self, name: str, offset: int) -> None:
        def cost(setup: str, calls: int) -> float:
            self.run(setup)
            return min(self.call(offset)[1] for _ in range(calls))

        setups: list[str] = [
            f"DEALLOCATE ALL; SET plan_cache_mode = force_{plan}_plan; SET enable_hashjoin = {joins}; SET enable_mergejoin = {joins};"
            f"PREPARE list(int, text, int) AS {statement}"
            for statement, plan, joins in itertools.product(statements(name), ("generic", "custom"), ("on", "off"))]
        finalists: list[str] = sorted(setups, key=lambda setup: cost(setup, 2))[:5]
        self.run(min(finalists, key=lambda setup: cost(setup, 10)))


def measure(title: str, terns: list[Tern], peer: Postgres, rounds: int) -> list[str]:
    """Returns a row of the table. In each round, the sides take turns with ten calls."""
    expected: list[list[str]] = [tern.call(title)[0] for tern in terns]
    peer.prepare_fastest(LISTS[title], terns[0].offset(title))
    sides: list[Callable[[], Answer]] = [functools.partial(peer.call, terns[0].offset(title))]
    sides += [functools.partial(tern.call, title) for tern in terns]
    sides[0]()  # The first call makes the plan.
    times: list[list[float]] = [[] for _ in sides]
    for _ in range(rounds):
        for call, wanted, taken in zip(sides, [expected[0], *expected], times, strict=True):
            for rows, milliseconds in (call() for _ in range(10)):
                if rows != wanted or len(rows) < PAGE:
                    sys.exit("\n".join([f"{title}: Tern's first answer was", *wanted, "and another answer is", *rows]))
                taken.append(milliseconds)
    medians: list[float] = [statistics.median(taken) for taken in times]
    cells: list[str] = [f"{median:.2f} ({max(taken):.2f})" for median, taken in zip(medians, times, strict=True)]
    total: str = str(len(expected[0])) if LISTS[title] == "tags" else expected[0][0].split("|")[0]
    row: list[str] = [title, total, cells[1], cells[0], f"{medians[1] / medians[0]:.2f}"]
    return row + ([cells[2], f"{medians[2] / medians[1]:.2f}"] if len(terns) > 1 else [])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", type=Path, help="an optimized tern-budget; built in release by default")
    parser.add_argument("--articles", type=int, default=100_000, help="100 000 by default")
    parser.add_argument("--tenfold", action="store_true", help="adds Tern with ten times the articles")
    parser.add_argument("--rounds", type=int, default=10, help="of ten calls for each list and side; 10 by default")
    arguments: argparse.Namespace = parser.parse_args()
    if arguments.articles < 10_000 or arguments.rounds < 1:
        parser.error("at least 10000 articles and one round are needed")
    exit_on_sigterm()
    print(f"{arguments.articles} articles; PostgreSQL {postgres.version()}; {machine()}.")
    if not arguments.program:
        script = "set -eo pipefail; . Samples/setup.sh; build_programs release tern-budget"
        subprocess.run(["bash", "-c", script], cwd=ROOT, check=True, stdout=sys.stderr)
    program: Path = (arguments.program or Path(ROOT, ".build/plain/release/tern-budget")).resolve()
    with contextlib.ExitStack() as stack:
        terns: list[Tern] = [Tern(stack, program, arguments.articles * factor) for factor in ((1, 10) if arguments.tenfold else (1,))]
        peer = Postgres(stack, terns[0].folder)
        columns: list[str] = ["list", "total", "Tern", "PostgreSQL", "Tern / PostgreSQL"]
        if arguments.tenfold:
            more_articles: int = 10 * arguments.articles
            columns += [f"Tern, {more_articles} articles", f"{more_articles} / {arguments.articles} articles"]
        print(f"Processor milliseconds: the median of {10 * arguments.rounds} calls, and in brackets the slowest.\n")
        print(f"| {' | '.join(columns)} |\n{'|---' * len(columns)}|")
        for title in LISTS:
            print(f"| {' | '.join(measure(title, terns, peer, arguments.rounds))} |", flush=True)


if __name__ == "__main__":
    main()
