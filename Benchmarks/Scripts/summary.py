#!/usr/bin/env python3
"""Puts the main figures of a report by report.sh, and its charts, into Measurements.md, and the service's chart into README.md.

    Benchmarks/Scripts/summary.py benchmark-report

Writes between the two marks there. A section whose part is not in the report stays as it is. Writes nothing if a part has failed.
"""
import os
import re
import shutil
import sys

import chart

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


def service_chart(lines, taken):
    """Draws the ratios to Valkey, and returns the text for README.md, with a row for every mix."""
    rows = [row for row in tables(lines)[0] if row["store"] != "baseline"]
    mixes = {mix: {row["store"]: row for row in rows if row["mix"] == mix} for mix in dict.fromkeys(row["mix"] for row in rows)}
    bars = [(mix.split(": ")[1], [(store, *map(float, re.findall(r"[\d.]+", row["ratio"]))) for store, row in stores.items() if store != "Valkey"])
            for mix, stores in mixes.items()]
    chart.bars(os.path.join(CHARTS, "service.svg"), "A service with three instances",
               "The dotted line is Valkey. Bars are medians; thin lines span all rounds.", [("operations a second / the same service on Valkey", 1, bars)])
    own, offered = ([row for row in found if row["store"] == "Tern, linearizable reads"] for found in tables(lines)[:2])
    speeds = [float(row["ratio"].split()[0]) for row in own]
    rate = offered[0]["offered a second"]
    columns = ["Tern / Valkey, linearizable reads", "greatest rate", "p99 at that rate", f"p50 at {rate} calls a second", f"p99 at {rate}"]
    cells = [[full["mix"].split(": ")[1], *(cell.split()[0] for cell in (full["ratio"], full["p99 ratio"], fixed["p50 ratio"], fixed["p99 ratio"]))]
             for full, fixed in zip(own, offered)]
    delay = re.search(r"round trips of (\S+ ms)", method(lines))
    network = f"The instances are in three simulated zones, with round trips of {delay[1]}" if delay else "The instances talk over loopback"
    return (f"![With linearizable reads, Tern does {min(speeds):.1f} to {max(speeds):.1f} times as many operations as the service on Valkey]"
            f"(Benchmarks/charts/service.svg)\n\n{table(columns, cells)}\n"
            "Tern loses where a rate is below 1, or a latency (p50, p99) above 1. Each instance gets a third of the calls, as behind a load balancer.\n"
            f"{network}. {taken}\n")


def replace(path, text):
    with open(path) as file:
        before, rest = file.read().split(BEGIN)
    with open(path, "w") as file:
        file.write(before + BEGIN + text + END + rest.split(END)[1])


# The text of each section in Measurements.md.
SECTIONS = {
    "A service with three instances": lambda parts: f"""
Each instance is the same Swift program (`Service`), and makes a third of the calls. Writes return when two of three nodes have synced them. On Valkey,
reads go to the primary, and may see writes that a failover undoes; Tern's linearizable reads see only what is committed. A twelfth of the
operations go to one record. A transfer changes two wallets, inserts a ledger row with a new id, and enqueues a job.
[README.md](README.md#how-the-service-is-measured) has the method.

PostgreSQL, where listed, is a primary that waits for one of two standbys. Each operation is one prepared statement on the task's own connection.
A row stays locked until its commit is replicated, which limits updates of the hottest record.

The first table has the greatest rate that the tasks reach, and the second the latency at a fixed rate. Their ratios are to Valkey in the same round.

{whole(parts["A service"])}

With equal shares, the slowest instance sets the rate. Followers hold read leases, so their linearizable reads need no network. The instances
take turns at the hottest record, which lengthens its p99.
""",
    "The service's round trips": lambda parts: f"""
The time of a call, divided by a long round trip. Meanwhile the third instance makes 100 transfers a second, or in the last row 100 calls of a
rate limiter. Syncs and rounding add a tenth or two; larger fractions are waits for other calls. Tern's reads are linearizable.

{whole(parts[ROUND_TRIPS])}

While another instance inserts, a follower cannot guess the next id. That costs its inserts and transfers a third round trip.
""",
    "The service on loopback": lambda parts: f"""
There is no delay and no relay. In rows with `leader` or `follower` in their names, all tasks run on that instance.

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
call `node.leader.set`, those of inserts `insert {{ id in … }}` with one index, and all others have the same client.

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
        replace(README, "\n" + service_chart(parts["A service"], parts.taken) + "\n")
    page.update(new)
    replace(PAGE, "\n" + "".join("## %s\n\n%s\n\n" % (heading, page[heading]) for heading in SECTIONS if heading in page))


main()
