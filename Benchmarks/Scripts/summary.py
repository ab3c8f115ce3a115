#!/usr/bin/env python3
"""Puts the main figures of a report by report.sh, and its charts, into Measurements.md, and five of its rows into README.md.

    Benchmarks/Scripts/summary.py benchmark-report

Writes between the two marks there. A section whose part is not in the report stays as it is. Writes nothing if a part has failed.
"""
import os
import re
import shutil
import sys

import conclusions

BENCHMARKS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PAGE = os.path.join(BENCHMARKS, "Measurements.md")
README = os.path.join(os.path.dirname(BENCHMARKS), "README.md")
CHARTS = os.path.join(BENCHMARKS, "charts")
BEGIN, END = "<!-- report: begin -->\n", "<!-- report: end -->\n"


def sections(text):
    """The parts of a text by heading, each with its lines."""
    parts = re.split(r"^## (.+)\n", text, flags=re.M)
    return dict(zip(parts[1::2], (part.split("\n") for part in parts[2::2])))


def tables(lines):
    """Every table of a part, as rows of cells by column. Of columns with the same name, the first counts."""
    found, columns = [], None
    for line in lines:
        cells = [cell.strip() for cell in line.strip().strip("|").split("|")] if line.startswith("|") else None
        if cells is None:
            columns = None
        elif columns is None:
            columns = cells
            found.append([])
        elif not cells[0].startswith("---"):
            found[-1].append({column: cells[columns.index(column)] for column in columns})
    return found


def table(columns, rows):
    lines = ["| " + " | ".join(columns) + " |", "|" + "---|" * len(columns)]
    return "\n".join(lines + ["| " + " | ".join(row) + " |" for row in rows]) + "\n"


RATE, CPU = "throughput", "CPU per operation"
ROUND_TRIPS = "A service's round trips"
USUAL = "Throughput, CPU and latency"


def ratios(row):
    return [row[RATE], row[CPU], row["limit"].split(", ")[0]]


def by_pipeline(rows, name):
    """Tests down, pipelines across."""
    cells = {(name(row), row["-P"]): ratios(row) for row in rows}
    tests = list(dict.fromkeys(test for test, _ in cells))
    pipelines = list(dict.fromkeys(pipeline for _, pipeline in cells))
    return table(["test"] + [column for pipeline in pipelines for column in ("`-P %s`" % pipeline, "CPU", "limit")],
                 [[test] + [cell for pipeline in pipelines for cell in cells.get((test, pipeline), [""] * 3)] for test in tests])


def short_values(parts, part):
    return [row for row in tables(parts[part])[0] if (row["connections"], row["value"]) == ("50", "32 B")]


def throughput(parts, part):
    return by_pipeline(short_values(parts, part), lambda row: row["test"])


def longest_waits(row):
    """By server, Tern first."""
    return {column.split(":")[0]: cell.split(", ")[-1] for column, cell in row.items() if ":" in column}


def waits(parts):
    """The longest wait of another client, and the longest time under the lock."""
    latencies, locks = (tables(parts["What other clients wait"]) + [[]])[:2]
    held = {row["case"]: row["the longest, ms"] for row in locks}
    rows = [[row["case"], *longest_waits(row).values(), held.get(row["case"], "")] for row in latencies]
    return table(["meanwhile", *(name + ", ms" for name in longest_waits(latencies[0])), "Tern's lock held, ms"], rows)


def method(lines):
    """A sentence about the measurement and the machine."""
    return next(line for line in lines if "Linux" in line)


def whole(lines):
    return "\n".join(lines).strip()


def retyped(rows):
    return table(list(rows[0]), [row.values() for row in rows])


def first_table(lines):
    return retyped(tables(lines)[0])


def last_tables(lines, count):
    return "\n".join(map(retyped, tables(lines)[-count:]))


def faults(lines):
    """The closing table of rounds.py, which has fixed columns, and the latencies after it."""
    rest = lines[next(i for i, line in enumerate(lines) if "ms without: median, max" in line) + 1:]
    names = {"quorum": "Tern", "redis": "Redis"}
    words = [line.split() for line in rest if line.startswith(tuple(names))]
    rows = [[names[row[0]], row[1], row[2], row[4], row[5], row[6], row[7], " and ".join(row[9:])] for row in words if row[1] != "load"]
    columns = ["store", "fault", "rounds", "additions", "lost", "reads", "stale", "ms without a write: median and greatest"]
    return table(columns, rows) + "\n" + "".join("- %s, %s\n" % (names[row[0]], " ".join(row[2:])) for row in words if row[1] == "load")


# The README's rows: a title, the mix, Tern's way and Valkey's, and the kind of call whose latency is shown.
README_ROWS: tuple[tuple[str, str, str, str, str], ...] = (
    ("gets, 5 % updates", "B", "closure", "script", "read"),
    ("pages of 1 to 20, 5 % inserts", "E", "closure", "script", "read"),
    ("half gets, half updates: procedure / script", "A", "procedure", "script", "write"),
    ("transfers: procedure / script", "T", "procedure", "script", "write"),
    ("transfers: closure / `WATCH`", "T", "closure", "WATCH", "write"),
)


def readme_table(lines: list[str], taken: str) -> str:
    """Tern's ratios to Valkey, from the two tables of like_for_like.py."""
    def find(rows: list[dict[str, str]], mix: str, way: str) -> dict[str, str]:
        return next(row for row in rows if next(iter(row.values())).startswith(mix) and row["way"] == way)

    rates, latencies = tables(lines)
    rows: list[list[str]] = []
    for title, mix, own_way, valkey_way, kind in README_ROWS:
        own: dict[str, str] = find(rates, mix, f"Tern, {own_way}")
        cells: list[str] = [own[f"{figure} / Valkey"].split()[0] for figure in ("greatest", "bounded", "processor")]
        own_ms: float = float(find(latencies, mix, f"Tern, {own_way}")[f"{kind} p50 ms"])
        valkey_ms: float = float(find(latencies, mix, f"Valkey, {valkey_way}")[f"{kind} p50 ms"])
        rows.append([title, *cells, f"{own_ms / valkey_ms:.2f} ({kind})"])
    columns: list[str] = ["Tern / Valkey", "greatest rate", "rate with p99 below 20 ms", "processor time",
                          "median latency at 1000 calls a second"]
    delay = re.search(r"round trips of (\S+ ms)", method(lines))
    network: str = f"are in three simulated zones, {delay[1]} apart" if delay else "talk over loopback"
    return (f"{table(columns, rows)}\nTern loses where a rate is below 1, or a time above 1.\n"
            f"The instances {network}. {taken}\n")


def replace(path, text):
    with open(path) as file:
        before, rest = file.read().split(BEGIN)
    with open(path, "w") as file:
        file.write(before + BEGIN + text + END + rest.split(END)[1])


ABOUT_THE_RUN: str = """\
A higher rate is better, and so is less time or memory. A difference below 10 % counts as level. *Valkey, Redis* means
the better of the two. A range covers several rows of the linked section.

`report.sh --short --documentation` has written the table and the sections below. Unless a section says otherwise,
the build is a plain release build, and the network is loopback. Servers and clients share two cores and one disk, so
compare ratios, not absolute numbers. [README.md](README.md) explains the programs, and has further scripts for your own
machine. [budget.txt](budget.txt) has the instructions of single calls.
"""

# The text of each section in Measurements.md.
SECTIONS = {
    "A service with three instances": lambda parts: f"""
Each instance is the same Swift program (`Service`), and makes a third of the calls. Writes return when two of three
nodes have synced them. A twelfth of the calls in A, B and E go to one record. A transfer changes two wallets, inserts a
ledger row with a new id, and enqueues a job. [README.md](README.md#how-the-service-is-measured) has the method.

Each way to write is compared with its equal on Valkey. With a closure, `WATCH` or statements, the program reads and
then decides what to write. With a procedure, a script or a function, the code runs beside the data. B and E hardly
write, so they show Tern's closures beside the fastest way of the others.

Tern's reads are linearizable. They need no network, since followers hold read leases. Valkey's reads go to the primary,
and may see writes that a failover undoes. PostgreSQL keeps a row locked until its commit is replicated, which limits
the updates of the hottest record.

{whole(parts["A service"])}

Do not read much into a single p99. If the machine or its disk pauses once for a few hundred milliseconds, that pause
delays more than 1 % of a row's calls.
""",
    "The service on a slower disk": lambda parts: f"""
Every sync takes at least 2 ms, as on many network volumes.

{whole(parts["A service on a slower disk"])}
""",
    "The service's round trips": lambda parts: f"""
The time of a call, divided by a long round trip. Meanwhile the third instance makes 100 transfers a second, or in the last row 100 calls of a
rate limiter. Syncs and rounding add a tenth or two; larger fractions are waits for other calls. Tern's reads are linearizable.

{whole(parts[ROUND_TRIPS])}
""",
    "The service on loopback": lambda parts: f"""
There is no delay and no relay. Tern writes with closures, and Valkey with scripts, which are its fastest way.
In rows with `leader` or `follower` in their names, all tasks run on that instance.

{whole(parts["A service on loopback"])}
""",
    "The service with rich records": lambda parts: f"""
Each record also has two dates, an enum, an array and non-ASCII text.

{method(parts["A service with rich records"])}

{first_table(parts["A service with rich records"])}""",
    "The service with uniform keys": lambda parts: f"""
All records are equally likely, so updates rarely conflict.

{method(parts["A service with uniform keys"])}

{first_table(parts["A service with uniform keys"])}""",
    "The service with ten times the records": lambda parts: f"""
{method(parts["A service with ten times the records"])}

{last_tables(parts["A service with ten times the records"], 2)}
Bytes per record include the index and a share of fixed costs, so compare equal numbers of records.
""",
    "Memory, disk and start time of a member": lambda parts: f"""
A start lasts from the launch of a killed follower until it is ready, with its index. Its files are in the system's cache.

{whole(parts["Sizing"])}
""",
    "Throughput": lambda parts: f"""
{method(parts[USUAL])}

Requests a second, and processor time for each, as a ratio of Tern to the peer. *limit* names the process that was busy
nearly all the time with Tern. With *waiting*, neither was. The client is redis-benchmark:

{throughput(parts, USUAL)}
![Throughput, CPU and latency](charts/compare.svg)

One request at a time is bound by the kernel and the client, so the servers differ little there.
""",
    "Large values": lambda parts: f"""
{by_pipeline(tables(parts["Large values"])[0], lambda row: row["test"] + ", " + row["value"])}
Tern copies a value from its input buffer into the keyspace, while Redis keeps the buffer. That costs little as long as
the value fits into the processor's cache.
""",
    "Every command": lambda parts: f"""
{whole(parts["Every command"])}

RESTORE always validates every element; Redis does so only with `sanitize-dump-payload yes`. MIGRATE lets other clients
run while it waits, and so answers each request of a pipeline separately. CONFIG SET applies all settings again.
""",
    "A killed primary": lambda parts: f"""
{whole(parts["Failover"])}

With a quorum, a leader whose process has ended is replaced at once, whatever `down-after-milliseconds` is. Most of the time
is the rest of its lease.
""",
    "Memory": lambda parts: f"""
{whole(line for line in parts["Memory"] if not line.startswith("!["))}

After churn, the bytes are for each of the original keys, and the peers run with `activedefrag yes`. Small collections, lists and streams
are in Redis's own compact formats, so they can differ only in the overhead of keys and blocks.
""",
    "Memory of collections": lambda parts: f"""
{whole(parts["Memory of collections"])}

Up to 128 elements and 16 KB stay in one block, also if they are long. A tiny collection loses because it takes a block besides its key's, a set of 129
because the smallest table has 2 KB, and a short stream because its last node keeps room to grow. Single points vary between runs, as resident memory
grows in steps.
""",
    "Saves": lambda parts: f"""
In this table, *redis* stands for the first peer.

{whole(parts["Saving and loading"])}
""",
    "Durable writes": lambda parts: f"""
Three nodes with `appendfsync always` share the cores and the disk with the client. The peers get `SET` and `WAITAOF 1 1 0`; `WAIT 1 0`
does not promise that the replica has synced. On a single connection their `WAITAOF` takes up to a second, so that ratio is to `WAIT`. The rows of Swift
call `store.set`, those of inserts `insert {{ id in … }}` with one index, and all others have the same client.

{whole(parts["Durable writes"])}
""",
    "Short scripts": lambda parts: f"""
{whole(parts["Scripts"])}
""",
    "Threads of your program": lambda parts: f"""
Operations a second of all threads together, 15 rounds. If eight threads share fewer cores, their slowest calls are time slices of the system.

{whole(parts["Threads"])}
""",
    "The longest wait of another client": lambda parts: f"""
{method(parts["What other clients wait"])}

The medians of each round's longest wait, with cores that are kept from going idle (`--awake`). *idle* shows what the machine adds by itself.

{waits(parts)}
""",
    "Writes lost under faults": lambda parts: f"""
`Tests/soak.sh`: three data nodes in network namespaces, with saves, log rewrites and `appendfsync everysec`. Tern has `tern-join`, two event loops,
and clients on all members. Redis is Debian's 7.0 with three sentinels, through which its clients find the primary. Both suspect a silent primary after
1500 ms. Every round has one fault of the primary (`rounds.py --help` names them), during which two clients stay connected to it. No client sends `WAIT`,
and `min-replicas-to-write` is not set. *additions* are acknowledged additions to a set. The latencies are those of further requests that succeeded
within a second, also during the faults.

{faults(parts["Faults"])}
Where clients still reach a primary that its peers do not, Redis accepts writes without a pause, and loses them. So does Tern without a quorum.
""",
    "A leader that fails or goes silent": lambda parts: f"""
`silent_leader.py --help` names the faults. The time runs from the fault until another node acknowledges a write. All
servers have their default timeouts, so Valkey's sentinels wait for 30 seconds, which most users shorten. Tern and etcd
have three rounds, and Valkey has one.

{whole(parts["A silent leader"])}
""",
    "The lists of a site": lambda parts: f"""
[README.md](README.md#how-the-lists-are-measured) has the method.

{whole(parts["Lists"])}

Tern gains least with subqueries, since it builds and counts a range for each of their values.
""",
    "Records on a Redis Cluster": lambda parts: f"""
`shards.py`: tickets with a partition index and two more indexes, one client, and medians of three rounds. All shards
share two cores. So the table shows what a call costs, and cannot show a gain from more shards. `own-page` reads a page
of one partition, while `page` and `count` read the whole collection. To move to the shards, a node first copies its
records (*copy*), and then changes over to the shards (*switch*). Writes pause during a part of the switch.

{whole(parts["Shards"])}

A collection has 120 buckets, so it can use at most 120 shards. With 100 shards, the busiest shard has two buckets.
So 100 shards hold 60 times as many records as one shard, and serve 60 times as many calls within partitions. A query
of the whole collection visits every bucket, so more shards do not make it cheaper.
""",
}


class MissingPart(Exception):
    pass


class Parts:
    """The lines of a report's parts, by heading. `taken` is the date and commit of the part that was read last."""

    def __init__(self, text):
        self.lines = {heading.split(" (")[0]: lines for heading, lines in sections(text).items()}
        self.taken = None

    def __getitem__(self, heading):
        if heading not in self.lines:
            raise MissingPart
        _, self.taken, *rest = self.lines[heading]
        if "(This part failed.)" in rest or not self.taken.startswith("*"):
            sys.exit('the part "%s" has failed, or has no date: run it again' % heading)
        return rest


def main():
    folder = sys.argv[1] if len(sys.argv) > 1 else "benchmark-report"
    with open(os.path.join(folder, "report.md")) as file:
        parts = Parts(file.read())
    with open(PAGE) as file:
        page = {heading: whole(lines) for heading, lines in sections(file.read().split(END)[0]).items()}
    new = {}
    for heading, write in SECTIONS.items():
        try:
            # The sentence and the table under it need an empty line between them.
            text = re.sub(r"([^\n|])\n\|", r"\1\n\n|", write(parts)).strip()
            new[heading] = parts.taken + "\n\n" + text
        except MissingPart:
            print("not in the report, and unchanged:", heading, file=sys.stderr)
    os.makedirs(CHARTS, exist_ok=True)
    for name in re.findall(r"\(charts/(.+?)\)", "".join(new.values())):
        shutil.copy(os.path.join(folder, name), CHARTS)
    if "A service" in parts.lines:
        replace(README, "\n" + readme_table(parts["A service"], parts.taken) + "\n")
    page.update(new)
    verdicts = conclusions.rows({heading: tables(text.split("\n")) for heading, text in page.items()})
    overview = table(["figure", "peer", "Tern / peer", "verdict"], verdicts)
    details = "".join("## %s\n\n%s\n\n" % (heading, page[heading]) for heading in SECTIONS if heading in page)
    replace(PAGE, f"\n{overview}\n{ABOUT_THE_RUN}\n{details}")


main()
