#!/usr/bin/env python3
"""The cost of Lua scripts: compares tern-server with redis-server and with lua5.1.

  Benchmarks/Scripts/scripts.py [--a SERVER] [--b SERVER] [--rounds 5] [--programs | --calls] [--only NAME...]

Programs (Lua/programs) only compute. Each is run by EVALSHA on both servers and by lua5.1, in turns; what counts is the processor time that
the run took: the server's, or lua5.1's own by os.clock. Calls (Lua/calls) are short scripts as applications send them, over 50 connections
with 16 requests under way on each: requests a second, and the server's processor time for one request. Figures are the medians of the rounds;
ratios are taken within a round, with the least and the greatest.
"""

import argparse
import glob
import os
import statistics
import tempfile

from servers import Servers, add_server_options, compiled, exit_on_sigterm, machine, need, output_of, servers_of, spread_text, version_of

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../Lua")
JOB = '{"name": "mail", "priority": 3, "data": {"to": "someone@example.com", "steps": [1, 2], "retry": false}}'
# Keys and arguments, as pipeline.c takes them, and how many requests are one round.
CALLS = {
    "get": (["1", "key:__rand_int__"], 400_000),
    "limit": (["1", "limit:__rand_int__", "60", "1000000"], 400_000),
    "queue": (["1", "jobs:", "1700000000", JOB, "token"], 40_000),
    "floats": (["1", "floats", "1000.1"], 20_000),
}
CONNECTIONS, PIPELINE, KEYS = 50, 16, 10_000


def text(folder, name):
    with open(os.path.join(FOLDER, folder, name + ".lua")) as file:
        return file.read()


def names(folder, only):
    known = sorted(os.path.basename(path)[:-4] for path in glob.glob(os.path.join(FOLDER, folder, "*.lua")))
    return [name for name in known if not only or name in only]


def lua_milliseconds(name):
    """A first run warms up, as on a server."""
    code = "local f = assert(loadfile(arg[1])) f() collectgarbage() local s = os.clock() f() print((os.clock() - s) * 1000)"
    with tempfile.NamedTemporaryFile("w", suffix=".lua") as program:
        program.write(code)
        program.flush()
        return float(output_of([need("lua5.1"), program.name, os.path.join(FOLDER, "programs", name + ".lua")]))


def row(cells, widths=(18, 12, 12, 12, 20, 20)):
    print("".join(str(cell).ljust(width) if i == 0 else str(cell).rjust(width) for i, (cell, width) in enumerate(zip(cells, widths))), flush=True)


def compare_programs(servers, labels, arguments):
    print("\nProcessor time of a run, in milliseconds\n")
    row(["program", "lua5.1", labels[1], labels[0], "/ lua5.1", "/ " + labels[1]])
    for name in names("programs", arguments.only):
        source = text("programs", name)
        shas = [server.client("SCRIPT", "LOAD", source).decode() for server in servers]
        answers = {str(server.client("EVALSHA", sha, 0)) for server, sha in zip(servers, shas)}
        times = []
        for _ in range(arguments.rounds):
            figures = []
            for server, sha in zip(servers, shas):
                before = server.cpu_nanoseconds()
                server.client("EVALSHA", sha, 0)
                figures.append((server.cpu_nanoseconds() - before) / 1e6)
            times.append(figures + [lua_milliseconds(name)])
        a, b, lua = ([figures[i] for figures in times] for i in range(3))
        median = ["%.1f" % statistics.median(figures) for figures in (lua, b, a)]
        row([name] + median + [spread_text([x / y for x, y in zip(a, lua)]), spread_text([x / y for x, y in zip(a, b)])])
        if len(answers) != 1:
            print("the answers differ:", answers)


def compare_calls(servers, labels, arguments):
    print("\nEVALSHA, %d connections, -P %d: thousand requests a second, and the server's microseconds of processor time for one\n" % (CONNECTIONS, PIPELINE))
    row(["script", labels[1], labels[0], "times", "CPU " + labels[1] + " / " + labels[0], "CPU ratio"], (10, 12, 12, 20, 24, 20))
    with tempfile.TemporaryDirectory() as folder:
        client = compiled("pipeline.c", folder)
        for name in names("calls", arguments.only):
            words, count = CALLS[name]
            figures = [[], []]
            for server in servers:
                server.client("FLUSHALL")
                server.fill(KEYS)
            shas = [server.client("SCRIPT", "LOAD", text("calls", name)).decode() for server in servers]
            for number in range(arguments.rounds + 1):
                for i, (server, sha) in enumerate(zip(servers, shas)):
                    before = server.cpu_nanoseconds()
                    output = output_of([client, server.port, CONNECTIONS, PIPELINE, count, KEYS, "EVALSHA", sha, *words])
                    # The first round warms up.
                    if number > 0:
                        figures[i].append((float(output.split()[0]) / 1000, (server.cpu_nanoseconds() - before) / 1000 / count))
            a, b = figures
            medians = [[statistics.median(figure[what] for figure in side) for side in (b, a)] for what in (0, 1)]
            row([name, "%.0f" % medians[0][0], "%.0f" % medians[0][1], spread_text([x[0] / y[0] for x, y in zip(a, b)]),
                 "%.2f / %.2f" % tuple(medians[1]), spread_text([x[1] / y[1] for x, y in zip(a, b)])], (10, 12, 12, 20, 24, 20))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_server_options(parser)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--programs", action="store_true", help="only these")
    parser.add_argument("--calls", action="store_true", help="only these")
    parser.add_argument("--only", nargs="+", default=[], help="these programs or calls")
    arguments = parser.parse_args()
    exit_on_sigterm()
    paths, labels = servers_of(arguments)
    print("%s %s beside %s %s; %s" % (labels[0], version_of(paths[0]), labels[1], version_of(paths[1]), machine()))
    with Servers() as servers:
        for path in paths:
            servers.start(path, arguments.options.split())
        if not arguments.calls:
            compare_programs(servers, labels, arguments)
        if not arguments.programs:
            compare_calls(servers, labels, arguments)


if __name__ == "__main__":
    main()
