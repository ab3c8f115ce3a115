#!/usr/bin/env python3
"""How long a cluster of three nodes is without a writable primary.

  failover.py [--tern PATH] [--rounds 20] [--down-after 1000] [--only tern|redis] [--planned] [--durability quorum|async] [--sentinels]
              [--base-port 21000]

Tern's members use tern-join and tern-forward. With --sentinels they run in Redis's layout, with three sentinels. redis-server and
`--durability async` always use sentinels. --down-after is the sentinels' down-after-milliseconds, or else tern-election-timeout.

Unplanned (default): kill -9 of the primary, until another node accepts a write. Both are tried every 2 ms, so the figure is that of
the servers and sentinels, not of a client library. Tern and redis-server run one after the other, with the same settings.

Planned (--planned, Tern only): TERN HANDOVER or SENTINEL FAILOVER … COORDINATED, and SIGTERM of the primary, in turn. Each member has a
writer, which moves to the next member after an error; with sentinels, one writer asks them for the primary. Prints the longest time without
an accepted write, and acknowledged writes that are gone afterwards. Fails (exit status 1) when one is gone, or when the median of either way
is above 100 ms; rounds above that are named in any case.
"""
import argparse, itertools, os, signal, statistics, sys, threading, time
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../Tests/Processes/Faults"))
import lab
from resp import Client, ask, pairs
from servers import RELEASE_SERVER, exit_on_sigterm, names_of, need, spread, wait_until

# What a planned failover may take: milliseconds without an accepted write, in the median of the rounds of each way.
PLANNED_LIMIT = 100


def settled(cluster: lab.Cluster) -> str:
    """Returns the primary's host when the sentinels have also seen the replicas follow it, which can take ten seconds longer."""
    primary = cluster.leader()

    def are_linked() -> bool:
        replicas = [pairs(replica) for address in cluster.sentinel_addresses() for replica in ask(address, "SENTINEL", "REPLICAS", lab.GROUP)]
        return all(replica["master-link-status"] == "ok" and replica["master-port"] == str(cluster.node(primary)[1]) for replica in replicas)

    wait_until(are_linked, 90, 0.1, SystemExit("the sentinels do not see the replicas follow"), OSError)
    # Followers that read get leases, which a successor must respect.
    for host in cluster.nodes:
        wait_until(lambda host=host: cluster.ask(host, "EXISTS", "probe") in (0, 1), 10, 0.1, SystemExit("a node refuses reads"), OSError)
    return primary


def probe(port, found, stop):
    """Tries to write to one node until it works."""
    connection = None
    while not stop.is_set():
        try:
            connection = connection or Client(port, 1, raises=False)
            if connection("SET", "probe", "1") == "OK":
                found.append((time.monotonic(), port))
                return
        except OSError:
            connection = None
        time.sleep(0.002)


def unplanned(name: str, cluster: lab.Cluster, options: argparse.Namespace) -> list[float]:
    times = []
    for number in range(options.rounds):
        primary = settled(cluster)
        # Sentinels do not begin two failovers in short order.
        time.sleep(options.failover_timeout * 2 / 1000 + 1.2 if number and cluster.sentinels else 1)
        found, stop = [], threading.Event()
        threads = [threading.Thread(target=probe, args=(cluster.node(host)[1], found, stop)) for host in cluster.nodes if host != primary]
        start = time.monotonic()
        cluster.signal("node", primary, signal.SIGKILL)
        # Only now, or a follower would forward the probe to the old primary.
        for thread in threads:
            thread.start()
        wait_until(lambda: found, 60, 0.001)
        stop.set()
        for thread in threads:
            thread.join()
        if not found:
            raise SystemExit("%s: no new primary within 60 s" % name)
        taken, successor = min(found)
        times.append((taken - start) * 1000)
        print("%s round %d: %.0f ms" % (name, number + 1, times[-1]), file=sys.stderr)
        restart(cluster, primary, successor)
    return times


def restart(cluster: lab.Cluster, host: str, successor_port: int) -> None:
    cluster.start_one("node", host, *([] if cluster.is_quorum else ["--replicaof", "127.0.0.1 %d" % successor_port]))


def writer(cluster: lab.Cluster, home: int, stop: threading.Event, accepted: list[str], gaps: list[float]) -> None:
    """Begins with the member or sentinel number `home`."""
    connection, turn, latest = None, home, time.monotonic()
    for number in itertools.count():
        if stop.is_set():
            break
        value = "%d:%d" % (home, number)
        try:
            if connection is None and cluster.sentinels:
                named = ask(cluster.sentinel_addresses()[turn % 3], "SENTINEL", "GET-MASTER-ADDR-BY-NAME", lab.GROUP, timeout=0.2)
                connection = Client(int(named[1]), 2, raises=False)
            connection = connection or Client(cluster.node_addresses()[turn % 3], 2, raises=False)
            if isinstance(connection("RPUSH", "written", value), int):
                accepted.append(value)
                now = time.monotonic()
                gaps.append((now - latest) * 1000)
                latest = now
                continue
            connection.close()
        except (OSError, TypeError):
            time.sleep(0.001)
        connection, turn = None, turn + 1
    # What was not over yet counts as well.
    gaps.append((time.monotonic() - latest) * 1000)


def planned(cluster, options):
    """Returns the problems that were found."""
    request = "COORDINATED" if cluster.sentinels else "HANDOVER"
    longest = {request: [], "SIGTERM": []}
    lost = 0
    for number in range(options.rounds):
        primary = settled(cluster)
        time.sleep(0.5)
        cluster.ask(primary, "DEL", "written")
        stop, accepted, gaps = threading.Event(), [], []
        threads = [threading.Thread(target=writer, args=(cluster, home, stop, accepted, gaps), daemon=True)
                   for home in range(1 if cluster.sentinels else 3)]
        for thread in threads:
            thread.start()
        time.sleep(0.5)
        del gaps[:]
        way = "SIGTERM" if number % 2 else request
        if way == "SIGTERM":
            cluster.signal("node", primary, signal.SIGTERM)
        elif (reply := cluster.hand_over(number // 2 % 3, "COORDINATED")) != "OK":
            raise SystemExit("%s: %s" % (way, reply))
        successor = wait_until(lambda: (named := cluster.primary()) != primary and named, 20, ignoring=(OSError, TypeError))
        time.sleep(0.5)
        stop.set()
        for thread in threads:
            thread.join()
        if successor is None:
            raise SystemExit("%s: no handover within 20 s" % way)
        kept = set(cluster.ask(successor, "LRANGE", "written", 0, -1, timeout=10))
        gone = [value for value in accepted if value not in kept]
        lost += len(gone)
        longest[way].append((number + 1, max(gaps)))
        print("%s round %d: %.0f ms without a write, %d acknowledged, %d lost" % (way, number + 1, max(gaps), len(accepted), len(gone)), flush=True)
        if way == "SIGTERM":
            restart(cluster, primary, cluster.node(successor)[1])
    failures = []
    for way, rounds in longest.items():
        if not rounds:
            continue
        values = [value for _, value in rounds]
        median = statistics.median(values)
        print("%s: median %.0f ms, longest %.0f ms without an accepted write" % (way, median, max(values)))
        above = ["%d (%.1f ms)" % entry for entry in rounds if entry[1] > PLANNED_LIMIT]
        if above:
            print("%s: above %d ms in %d of %d rounds: %s" % (way, PLANNED_LIMIT, len(above), len(rounds), ", ".join(above)))
        if median > PLANNED_LIMIT:
            failures.append("%s: the median of the times without an accepted write is %.1f ms, more than %d" % (way, median, PLANNED_LIMIT))
    print("acknowledged writes lost: %d" % lost)
    if lost:
        failures.append("%d acknowledged writes were lost" % lost)
    return failures


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", type=os.path.abspath, default=RELEASE_SERVER)
    parser.add_argument("--peers", default="redis-server", help="programs, with commas between them")
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--down-after", type=int, default=1000, dest="down_after")
    parser.add_argument("--failover-timeout", type=int, default=2000, dest="failover_timeout")
    parser.add_argument("--base-port", type=int, default=21000, dest="base")
    parser.add_argument("--only", choices=["tern", "redis"])
    parser.add_argument("--durability", choices=["async", "quorum"], default="quorum")
    parser.add_argument("--sentinels", action="store_true")
    parser.add_argument("--planned", action="store_true")
    parser.add_argument("--keep", action="store_true", help="keep the logs")
    options = parser.parse_args()
    exit_on_sigterm()
    tern = ("tern", options.tern, "async" if options.durability == "async" else "layout" if options.sentinels else "quorum")
    peers = [(names_of(path)[0], path, "redis") for path in (os.path.abspath(need(peer)) for peer in options.peers.split(","))]
    results = {}
    for n, (name, server, mode) in enumerate([tern, *peers]):
        if options.only not in (None, name) or (options.planned and name != "tern"):
            continue
        with lab.Cluster(server, mode, down_after=options.down_after, failover_timeout=options.failover_timeout, base=options.base + 20 * n,
                         lines=["appendonly no"], keep=options.keep) as cluster:
            results[name] = planned(cluster, options) if options.planned else unplanned(name, cluster, options)
    if options.planned:
        failures = results.get("tern")
        sys.stdout.flush()
        sys.exit("failed: " + "; ".join(failures) if failures else 0)
    print("From kill -9 of the primary until a write is accepted: %d rounds, `down-after-milliseconds` %d, Tern with %s." % (
        options.rounds, options.down_after, {"quorum": "`tern-join`", "layout": "sentinels", "async": "sentinels and `tern-durability async`"}[tern[2]]))
    print("\n| server | median, ms | least | greatest |\n|---|---|---|---|")
    for name, times in results.items():
        print("| %s | %.0f | %.0f | %.0f |" % (name, *spread(times)))


main()
