#!/usr/bin/env python3
"""Puts the main figures of a report by report.sh, and its charts, into Measurements.md, and a few of them into README.md.

    Benchmarks/summary.py benchmark-report

Replaces what stands between the two marks there. The rest of Measurements.md has figures of longer runs, and stays.
"""
import os
import re
import shutil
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


RATE, CPU = "throughput tern / redis", "CPU per operation tern / redis"
USUAL, LIGHT = "Throughput, CPU and latency", "Throughput with a client that costs little"


def ratios(row):
    return [row[RATE], row[CPU], row["limit"]]


def by_pipeline(rows, name):
    """Tests down, pipelines across."""
    cells = {(name(row), row["-P"]): ratios(row) for row in rows}
    tests = list(dict.fromkeys(test for test, _ in cells))
    return table(["test", "`-P 1`", "CPU", "limit", "`-P 16`", "CPU", "limit"],
                 [[test] + cells.get((test, "1"), [""] * 3) + cells.get((test, "16"), [""] * 3) for test in tests])


def short_values(parts, part):
    return [row for row in tables(parts[part])[0] if (row["connections"], row["value"]) == ("50", "32 B")]


def throughput(parts, part):
    return by_pipeline(short_values(parts, part), lambda row: row["test"])


def longest_waits(row):
    return [next(row[name] for name in row if name.startswith(server + ":")).split(", ")[-1] for server in ("tern", "redis")]


def waits(parts):
    """The longest wait of another client, and the longest time under the lock."""
    latencies, locks = (tables(parts["What other clients wait"]) + [[]])[:2]
    held = {row["case"]: row["the longest, ms"] for row in locks}
    rows = [[row["case"], *longest_waits(row), held.get(row["case"], "")] for row in latencies]
    return table(["meanwhile", "Tern, ms", "Redis, ms", "Tern's lock held, ms"], rows)


def method(lines):
    """A sentence about the measurement and the machine."""
    return next(line for line in lines if "Linux" in line)


def whole(lines):
    return "\n".join(lines).strip()


def headlines(parts):
    """The table of README.md."""
    def find(rows, **cells):
        return next(row for row in rows if all(row[column] == cell for column, cell in cells.items()))

    def sets(part, pipeline):
        return find(short_values(parts, part), **{"test": "SET", "-P": pipeline})[RATE].split(" ")[0]

    failovers = [row["median, ms"] + " ms" for row in tables(parts["Failover"])[0]]
    strings = find(tables(parts["Memory"])[0], dataset="string, 16 + 32 B")
    deletion = find(tables(parts["What other clients wait"])[0], case="del")
    sync = find(tables(parts["What other clients wait"])[0], case="full sync")
    return table(["", "Tern", "Redis"], [
        ["time without writes after kill -9 of the primary; Tern with a quorum", *failovers],
        ["SETs a second with redis-benchmark, one at a time", sets(USUAL, "1") + " ×", "1"],
        ["… in pipelines of 16", sets(USUAL, "16") + " ×", "1"],
        ["memory for a key of 16 bytes with a value of 32", strings["tern"] + " bytes", strings["redis"] + " bytes"],
        ["longest wait of other clients while a large hash is deleted", *(wait + " ms" for wait in longest_waits(deletion))],
        ["… during a full sync", *(wait + " ms" for wait in longest_waits(sync))]])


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

Requests a second, and processor time for each, as a ratio of Tern to Redis. *limit* names the process that was busy
nearly all the time, first with Tern and then with Redis. With *waiting*, neither was. The client is redis-benchmark:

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
run while it waits, and so answers each request of a pipeline separately. CONFIG SET applies all settings again.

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

{chr(10).join(line for line in parts["Memory"] if line.startswith("|") or "Linux" in line)}

### The longest wait of another client

{method(parts["What other clients wait"])}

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
