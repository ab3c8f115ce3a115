#!/usr/bin/env python3
"""Puts the main figures of a report by report.sh, and its charts, into Measurements.md, and a few of them into README.md.

    Benchmarks/Scripts/summary.py benchmark-report

Writes between the two marks there. A section stays as it is if the report lacks its part. README.md gets its figures from those sections.
"""
import os
import re
import shutil
import statistics
import sys

BENCHMARKS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PAGE = os.path.join(BENCHMARKS, "Measurements.md")
README = os.path.join(os.path.dirname(BENCHMARKS), "README.md")
CHARTS = os.path.join(BENCHMARKS, "charts")
BEGIN, END = "<!-- report: begin -->\n", "<!-- report: end -->\n"


def sections(text, mark="##"):
    """The parts of a text by heading, each with its lines."""
    parts = re.split(r"^%s (.+)\n" % mark, text, flags=re.M)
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
MAIN = ("SET", "GET", "LPUSH", "HSET", "ZADD")
USUAL, LIGHT = "Throughput, CPU and latency", "Throughput with a client that costs little"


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


def headlines(page):
    """The tables of README.md. They have every wait that is longer with Tern, and losses are bold."""
    def find(rows, **cells):
        return next(row for row in rows if all(row[column] == cell for column, cell in cells.items()))

    def number(cell):
        return float(cell.split(" ")[0])

    def marked(ratio, is_more_better=False):
        is_lost = round(ratio, 2) < 1 if is_more_better else round(ratio, 2) > 1
        return ("**%.2f**" if is_lost else "%.2f") % ratio

    def line(text, ratio, figures="", is_more_better=False):
        return [text, marked(ratio, is_more_better), figures]

    def least(text, cells, unit):
        own, *others = cells
        best = min(others, key=float)
        return line(text, float(own) / float(best), "%s and %s %s" % (own, best, unit))

    def mean(column):
        return statistics.geometric_mean(number(row[column]) for row in speeds if row["test"] in MAIN)

    def durable(text, count, writer="tern"):
        rows = [row for row in tables(page["Durable writes"])[0] if row["connections or tasks"] == count]
        own, peer = find(rows, writer=writer), find(rows, ratio="1")
        return line(text, number(own["ratio"]), "%s and %s" % (own["writes a second"], peer["writes a second"]), True)

    def service(row):
        ratio = "" if not row["store"].startswith("Tern") else " (%s ×)" % marked(number(row["ratio"]), True)
        return "%s%s, %s ms" % (row["operations a second"], ratio, row["p99 ms"])

    mixes = [row for row in tables(page["A service with three instances"])[0] if row["store"] != "baseline"]
    first = table(["operations a second, and p99", *dict.fromkeys(row["store"] for row in mixes)],
                  [[mix.split(": ")[1], *(service(row) for row in mixes if row["mix"] == mix)] for mix in dict.fromkeys(row["mix"] for row in mixes)])
    speeds, memory = tables(page["Throughput"])[0], tables(page["Memory"])[0]
    pipelines = [column for column in speeds[0] if column.startswith("`-P")]
    points, mean_size, worst_size = re.search(r"Geometric mean of (\d+) points: (\S+)\. .* the worst is (\S+) ", whole(page["Memory of collections"])).groups()
    rows = [
        durable("records inserted a second, synced on two of three nodes, by 50 tasks of the leader", "50", "insert on the leader"),
        durable("… of a follower", "50", "insert on a follower"),
        durable("SETs a second, synced likewise, on 50 connections", "50"), durable("… on 500", "500"),
        line("requests a second (%s), one at a time" % ", ".join(MAIN), mean(pipelines[0]), is_more_better=True),
        *(line("… in pipelines of " + column[4:-1], mean(column), is_more_better=True) for column in pipelines[1:]),
        line("processor time of these, one at a time", mean("CPU")),
        line("… of a SET of 1 MB", number(find(tables(page["Large values"])[0], test="SET, 1024 KB")["CPU"])),
        least("memory for a key of 16 bytes with a value of 32", list(memory[0].values())[2:-1], "bytes"),
        line("… for collections of %s types and sizes, geometric mean" % points, float(mean_size)), line("… for the worst of them", float(worst_size)),
        least("time without writes after kill -9 of the primary; Tern with a quorum", [row["median, ms"] for row in tables(page["A killed primary"])[0]], "ms")]
    for row in tables(page["The longest wait of another client"])[0]:
        cells = least("longest wait of other clients: " + row["meanwhile"], list(row.values())[1:-1], "ms")
        if row["meanwhile"] in ("bgsave", "full sync") or cells[1].startswith("**"):
            rows.append(cells)
    return first + "\n" + table(["", "Tern / peer", "Tern and peer"], rows)


def replace(path, text):
    with open(path) as file:
        before, rest = file.read().split(BEGIN)
    with open(path, "w") as file:
        file.write(before + BEGIN + text + END + rest.split(END)[1])


# The text of each section in Measurements.md.
SECTIONS = {
    "A service with three instances": lambda parts: f"""
Each instance is the same Swift program (`Service`), with 100 000 records. Writes return when two of three nodes have synced them. On Valkey,
reads go to the primary, and may see writes that a failover undoes; Tern's linearizable reads see only what is committed. A twelfth of the
operations go to one record. On Valkey, an update or a transfer is one script, sent together with its `WAITAOF`. A transfer changes two wallets, inserts a
ledger row with a new id, and enqueues a job.

PostgreSQL, where listed, is a primary that waits for one of two standbys. Each operation is one prepared statement on the task's own connection.
A row stays locked until its commit is replicated, which limits updates of the hottest record. The first table's ratios are to Valkey.

{whole(parts["A service"])}
""",
    "The service with rich records": lambda parts: f"""
Each record also has two dates, an enum, an array and non-ASCII text.

{whole(parts["A service with rich records"])}
""",
    "The service with uniform keys": lambda parts: f"""
All records are equally likely, so updates rarely conflict.

{whole(parts["A service with uniform keys"])}
""",
    "Throughput": lambda parts: f"""
{method(parts[USUAL])}

Requests a second, and processor time for each, as a ratio of Tern to the peer. *limit* names the process that was busy
nearly all the time with Tern. With *waiting*, neither was. The client is redis-benchmark:

{throughput(parts, USUAL)}
![Throughput, CPU and latency](charts/compare.svg)

The light client (`compare.sh --light`) leaves more of the processors to the servers:

{throughput(parts, LIGHT)}
![Throughput with a light client](charts/compare-light.svg)
""",
    "Large values": lambda parts: f"""
{by_pipeline(tables(parts["Large values"])[0], lambda row: row["test"] + ", " + row["value"])}
Tern copies a value from its input buffer into the keyspace, while Redis keeps the buffer. That costs little as long as
the value fits into the processor's cache.
""",
    "Every command": lambda parts: f"""
{whole(parts["Every command"])}

RESTORE always validates every element; Redis does so only with `sanitize-dump-payload yes`. MIGRATE lets other clients
run while it waits, and so answers each request of a pipeline separately. CONFIG SET applies all settings again, and
the commands about the server are compiled without optimization.
""",
    "Several event loops": lambda parts: f"""
GETs of the light client on 50 connections. The client needs a core too, so on two cores this shows what a second loop
costs when it has no core of its own.

{whole(parts["Several event loops"])}

The second table is an **estimate** of the upper limit on larger machines, from the share of a request that runs under the
lock. It leaves out the time for moving the lock and the data between cores.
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
Three nodes with `appendfsync always` share the cores and the disk with the client. The peers get `SET` and `WAITAOF 1 1 0`; with `WAIT 1 0`
the replica need not have synced. On a single connection their `WAITAOF` takes up to a second, so that ratio is to `WAIT`. The rows of Swift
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
    "Scale": lambda parts: f"""
{method(parts["Scale"])}

![More keys](charts/scale-keys.svg)

![More connections](charts/scale-connections.svg)

![Larger values](charts/scale-sizes.svg)

![More replicas](charts/scale-replicas.svg)
""",
}


def main():
    folder = sys.argv[1] if len(sys.argv) > 1 else "benchmark-report"
    with open(os.path.join(folder, "report.md")) as file:
        text = file.read()
    parts = {heading.split(" (")[0]: lines for heading, lines in sections(text).items()}
    taken = next(line for line in text.split("\n")[1:] if line)
    with open(PAGE) as file:
        page = sections(file.read().split(BEGIN)[1].split(END)[0], "###")
    os.makedirs(CHARTS, exist_ok=True)
    for heading, write in SECTIONS.items():
        try:
            section = write(parts)
        except KeyError as missing:
            print("%s: stays, as the report lacks %s" % (heading, missing), file=sys.stderr)
            continue
        # The sentence and the table under it need an empty line between them.
        page[heading] = ["*%s*" % taken, *re.sub(r"([^\n|])\n\|", r"\1\n\n|", section).split("\n")]
        for chart in re.findall(r"\(charts/(.+?)\)", section):
            if os.path.exists(os.path.join(folder, chart)):
                shutil.copy(os.path.join(folder, chart), CHARTS)
    replace(PAGE, "\n" + "".join("### %s\n\n%s\n\n" % (heading, whole(page[heading])) for heading in SECTIONS if heading in page))
    replace(README, "\n" + headlines(page) + "\n")


main()
