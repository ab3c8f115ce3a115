#!/usr/bin/env python3
"""Puts the main figures of a report by report.sh, and its charts, into Measurements.md, and a few of them into README.md.

    Benchmarks/summary.py benchmark-report

Replaces what stands between the two marks there. The rest of Measurements.md has figures of longer runs, and stays.
"""
import os
import re
import shutil
import statistics
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
PAGE = os.path.join(HERE, "Measurements.md")
README = os.path.join(os.path.dirname(HERE), "README.md")
CHARTS = os.path.join(HERE, "charts")
BEGIN, END = "<!-- report: begin -->\n", "<!-- report: end -->\n"


def sections(text):
    """The report's parts by heading, each with its lines."""
    parts = re.split(r"^## (.+)\n", text, flags=re.M)
    return dict(zip(parts[1::2], (part.split("\n") for part in parts[2::2])))


def tables(lines):
    """Every table of a part, as rows of cells by column."""
    found, columns = [], None
    for line in lines:
        cells = [cell.strip() for cell in line.strip().strip("|").split("|")] if line.startswith("|") else None
        if cells is None:
            columns = None
        elif columns is None:
            columns = cells
            found.append([])
        elif not cells[0].startswith("---"):
            found[-1].append(dict(zip(columns, cells)))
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


def headlines(parts):
    """The table of README.md. It has every wait that is longer with Tern, and losses are bold."""
    def find(rows, **cells):
        return next(row for row in rows if all(row[column] == cell for column, cell in cells.items()))

    def number(cell):
        return float(cell.split(" ")[0])

    def line(text, ratio, figures="", is_more_better=False):
        is_lost = round(ratio, 2) < 1 if is_more_better else round(ratio, 2) > 1
        return [text, ("**%.2f**" if is_lost else "%.2f") % ratio, figures]

    def least(text, cells, unit):
        own, *others = cells
        best = min(others, key=float)
        return line(text, float(own) / float(best), "%s and %s %s" % (own, best, unit))

    def mean(column, pipeline):
        return statistics.geometric_mean(number(row[column]) for row in short_values(parts, USUAL) if row["-P"] == pipeline and row["test"] in MAIN)

    def durable(text, count):
        rows = [row for row in tables(parts["Durable writes"])[0] if row["connections or tasks"] == count]
        return line(text, number(rows[0]["ratio"]), "%s and %s" % (rows[0]["writes a second"], find(rows, ratio="1")["writes a second"]), True)

    pipelines = list(dict.fromkeys(row["-P"] for row in short_values(parts, USUAL)))
    memory = tables(parts["Memory"])[0]
    largest = max(memory[:-1], key=lambda row: number(row["ratio"]))
    rows = [
        line("requests a second (%s), one at a time" % ", ".join(MAIN), mean(RATE, "1"), is_more_better=True),
        *(line("… in pipelines of " + pipeline, mean(RATE, pipeline), is_more_better=True) for pipeline in pipelines[1:]),
        line("processor time of these, one at a time", mean(CPU, "1")),
        line("… of a SET of 1 MB", number(find(tables(parts["Large values"])[0], test="SET", value="1024 KB")[CPU])),
        durable("writes a second that two of three nodes have synced, 50 connections", "50"), durable("… 500 connections", "500"),
        least("memory for a key of 16 bytes with a value of 32", list(memory[0].values())[2:-1], "bytes"),
        line("… for twelve datasets, geometric mean", number(memory[-1]["ratio"])),
        line("… for the worst of them, a " + largest["dataset"], number(largest["ratio"])),
        least("time without writes after kill -9 of the primary; Tern with a quorum", [row["median, ms"] for row in tables(parts["Failover"])[0]], "ms")]
    for row in tables(parts["What other clients wait"])[0]:
        cells = least("longest wait of other clients: " + row["case"], longest_waits(row).values(), "ms")
        if row["case"] in ("bgsave", "full sync") or cells[1].startswith("**"):
            rows.append(cells)
    return table(["", "Tern / peer", "Tern and peer"], rows)


def replace(path, text):
    with open(path) as file:
        before, rest = file.read().split(BEGIN)
    with open(path, "w") as file:
        file.write(before + BEGIN + text + END + rest.split(END)[1])


def main():
    folder = sys.argv[1] if len(sys.argv) > 1 else "benchmark-report"
    with open(os.path.join(folder, "report.md")) as file:
        text = file.read()
    parts = sections(text)
    taken = next(line for line in text.split("\n")[1:] if line)
    summary = f"""
`Benchmarks/report.sh`: {taken}

### Throughput

{method(parts[USUAL])}

Requests a second, and processor time for each, as a ratio of Tern to the peer. *limit* names the process that was busy
nearly all the time with Tern. With *waiting*, neither was. The client is redis-benchmark:

{throughput(parts, USUAL)}
![Throughput, CPU and latency](charts/compare.svg)

The light client (`compare.sh --light`) leaves more of the processors to the servers:

{throughput(parts, LIGHT)}
![Throughput with a light client](charts/compare-light.svg)

### Large values

{by_pipeline(tables(parts["Large values"])[0], lambda row: row["test"] + ", " + row["value"])}
Tern copies a value from its input buffer into the keyspace, while Redis keeps the buffer. That costs little as long as
the value fits into the processor's cache.

### Every command

{whole(parts["Every command"])}

RESTORE always validates every element; Redis does so only with `sanitize-dump-payload yes`. MIGRATE lets other clients
run while it waits, and so answers each request of a pipeline separately. CONFIG SET applies all settings again, and
the commands about the server are compiled without optimization.

### Several event loops

GETs of the light client on 50 connections. The client needs a core too, so on two cores this shows what a second loop
costs when it has no core of its own.

{whole(parts["Several event loops"])}

The second table is an **estimate** of the upper limit on larger machines, from the share of a request that runs under the
lock. It leaves out the time for moving the lock and the data between cores.

### A killed primary

{whole(parts["Failover"])}

With a quorum, a leader whose process has ended is replaced at once, whatever `down-after-milliseconds` is. Most of the time
is the rest of its lease.

### Memory

{whole(line for line in parts["Memory"] if not line.startswith("!["))}

After churn, the bytes are for each of the original keys, and the peers run with `activedefrag yes`. Small collections, lists and streams
are in Redis's own compact formats, so they can differ only in the overhead of keys and blocks.

### Saves

In this table, *redis* stands for the first peer.

{whole(next(lines for heading, lines in parts.items() if heading.startswith("Saving")))}

### Durable writes

Three nodes with `appendfsync always` share the cores and the disk with the client. The peers get `SET` and `WAITAOF 1 1 0`; with `WAIT 1 0`
the replica need not have synced. On a single connection their `WAITAOF` takes up to a second, so that ratio is to `WAIT`. The rows of Swift
call `node.leader.set`, those of inserts `insert {{ id in … }}` with one index, and all others have the same client.

{whole(parts["Durable writes"])}

### Short scripts

{whole(parts["Scripts"])}

### Threads of your program

Operations a second of all threads together, 15 rounds. If eight threads share fewer cores, their slowest calls are time slices of the system.

{whole(parts["Threads"])}

### The longest wait of another client

{method(parts["What other clients wait"])}

The medians of each round's longest wait, with cores that are kept from going idle (`--awake`). *idle* shows what the machine adds by itself.

{waits(parts)}
### Scale

{method(parts["Scale"])}

![More keys](charts/scale-keys.svg)

![More connections](charts/scale-connections.svg)

![Larger values](charts/scale-sizes.svg)

![More replicas](charts/scale-replicas.svg)

"""
    # The sentence and the table under it need an empty line between them.
    summary = re.sub(r"([^\n|])\n\|", r"\1\n\n|", summary)
    replace(PAGE, summary)
    replace(README, "\n" + headlines(parts) + "\n")
    os.makedirs(CHARTS, exist_ok=True)
    for chart in re.findall(r"\(charts/(.+?)\)", summary):
        if os.path.exists(os.path.join(folder, chart)):
            shutil.copy(os.path.join(folder, chart), CHARTS)


main()
