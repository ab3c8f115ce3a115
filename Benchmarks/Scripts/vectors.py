#!/usr/bin/env python3
"""Vector search: compares tern-server's FLAT with FAISS, and its HNSW with hnswlib, on one thread.

  Benchmarks/Scripts/vectors.py [--a SERVER] [--count 100000] [--dimension 384] [--rounds 5] [--only flat|hnsw] [--out FOLDER]

It needs `pip install numpy faiss-cpu hnswlib`. The data are seeded: clusters in a random subspace of 32 dimensions, plus noise, since
embeddings have far fewer degrees of freedom than elements. Queries ask for the ten nearest by L2. The libraries are called in this process:
FAISS with one query at a time, hnswlib with all at once, which it answers one by one. The server gets FT.SEARCH over loopback, pipelined.

HNSW is measured with the least EF_RUNTIME that reaches the recall, and again after half of the vectors were replaced. Figures are the medians
of the rounds; ratios are of processor time and taken within a round, with the least and the greatest.
"""

import argparse
import os
import statistics
import sys
import time

from resp import encode
from servers import Server, exit_on_sigterm, machine, release_server, spread_text, version_of, write_report

# Before the libraries start their threads.
os.environ.update(OMP_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1")
try:
    import faiss
    import hnswlib
    import numpy
except ImportError as error:
    sys.exit("%s\n%s is missing." % (__doc__, error.name))

K, SUBSPACE, CLUSTERS, NOISE = 10, 32, 100, 0.02
FLAT_QUERIES, HNSW_QUERIES = 40, 1000
COLUMNS = ["case", "library", "its ef", "its recall", "its queries/s", "ef", "recall", "queries/s of CPU", "queries/s of wall time", "ratio"]


def generate(counts, dimension):
    """An array of vectors for each count, all of one distribution."""
    random = numpy.random.default_rng(1)
    basis = random.standard_normal((SUBSPACE, dimension), numpy.float32) / dimension**0.5
    centers = random.standard_normal((CLUSTERS, SUBSPACE), numpy.float32)
    return [(centers[random.integers(CLUSTERS, size=count)] + random.standard_normal((count, SUBSPACE), numpy.float32)) @ basis
            + NOISE * random.standard_normal((count, dimension), numpy.float32) for count in counts]


def nearest(vectors, queries):
    squares = numpy.einsum("ij,ij->i", vectors, vectors)
    return numpy.concatenate([numpy.argpartition(squares - 2 * queries[i:i + 100] @ vectors.T, K)[:, :K].copy() for i in range(0, len(queries), 100)])


def recall(found, truth):
    return sum(len(set(a) & set(b)) for a, b in zip(found, truth)) / truth.size


def least_ef(search, truth, wanted):
    """Doubles, then bisects."""
    low, high = K - 1, K
    while high < 4096 and recall(search(high), truth) < wanted:
        low, high = high, 2 * high
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (middle, high) if recall(search(middle), truth) < wanted else (low, middle)
    return high


def timed(action, clock=time.process_time):
    began = clock()
    action()
    return clock() - began


class Index:
    """An index of the server, which has no other keys."""

    def __init__(self, server, dimension, kind, *options):
        self.server = server
        words = ["TYPE", "FLOAT32", "DIM", dimension, "DISTANCE_METRIC", "L2", *options]
        server.client("FT.CREATE", "i", "SCHEMA", "v", "VECTOR", kind, len(words), *words)

    def cpu(self):
        return self.server.cpu_nanoseconds() / 1e9

    def store(self, vectors, numbers):
        """Returns the processor time, until the server has linked the vectors and is idle."""
        began, before = self.cpu(), 0
        self.server.client.pipeline(encode("HSET", n, "v", v.tobytes()) for n, v in zip(numbers, vectors))
        while self.cpu() - before > 0.01:
            before = self.cpu()
            time.sleep(0.2)
        return self.cpu() - began

    def search(self, queries, ef=None):
        """The keys that were found, the processor time and the wall time."""
        text = "*=>[KNN %d @v $q%s]" % (K, " EF_RUNTIME %d" % ef if ef else "")
        requests = [encode("FT.SEARCH", "i", text, "NOCONTENT", "PARAMS", 2, "q", query.tobytes(), "DIALECT", 2) for query in queries]
        cpu, began = self.cpu(), time.perf_counter()
        replies = [reply for i in range(0, len(requests), 50) for reply in self.server.client.batch(requests[i:i + 50])]
        wall, cpu = time.perf_counter() - began, self.cpu() - cpu
        return [list(map(int, reply[1:])) for reply in replies], cpu, wall


def compare(case, name, search, index, queries, truth, rounds, its_ef=None, ef=None):
    """A row of the table. `search` asks the library. Each side runs twice in a round, so that it does not start with the other's cache."""
    times = []
    for _ in range(rounds):
        its_found, its_time = search(), timed(search)
        index.search(queries, ef)
        found, cpu, wall = index.search(queries, ef)
        times.append((its_time, cpu, wall))
    rates = ["%.0f" % (len(queries) / statistics.median(column)) for column in zip(*times)]
    return [case, name, its_ef or "", "%.3f" % recall(its_found, truth), rates[0], ef or "", "%.3f" % recall(found, truth), *rates[1:],
            spread_text([its / cpu for its, cpu, _ in times])]


def flat(server, vectors, _, queries, arguments):
    queries = queries[:FLAT_QUERIES]
    library, index = faiss.IndexFlatL2(arguments.dimension), Index(server, arguments.dimension, "FLAT")
    library.add(vectors)
    index.store(vectors, range(len(vectors)))
    yield compare("FLAT", "FAISS", lambda: [library.search(query[None], K)[1][0] for query in queries], index, queries, nearest(vectors, queries),
                  arguments.rounds)


def hnsw(server, vectors, replacements, queries, arguments):
    library = hnswlib.Index("l2", arguments.dimension)
    library.init_index(len(vectors), M=arguments.m, ef_construction=arguments.ef_construction, allow_replace_deleted=True)
    library.set_num_threads(1)
    index = Index(server, arguments.dimension, "HNSW", "M", arguments.m, "EF_CONSTRUCTION", arguments.ef_construction)

    def search(ef):
        library.set_ef(ef)
        return library.knn_query(queries, K)[0]

    replaced = numpy.random.default_rng(2).permutation(len(vectors))[:len(replacements)]
    current = vectors.copy()
    for case, new, numbers in [("HNSW", vectors, numpy.arange(len(vectors))), ("HNSW, half replaced", replacements, replaced)]:
        # hnswlib's update takes several times as long as an insertion. Without it, the server is compared with a graph that had no churn.
        is_updated = new is vectors or arguments.update_library
        its_time = "%.0f" % (timed(lambda: library.add_items(new, numbers)) / len(new) * 1e6) if is_updated else "-"
        print("%s: microseconds for a write: hnswlib %s, server %.0f" % (case, its_time, index.store(new, numbers) / len(new) * 1e6), flush=True)
        current[numbers] = new
        truth = nearest(current, queries)
        if is_updated:
            its_truth, its_ef = truth, least_ef(search, truth, arguments.recall)
        ef = least_ef(lambda ef: index.search(queries, ef)[0], truth, arguments.recall)
        row = compare(case, "hnswlib" if is_updated else "hnswlib, as built", lambda: search(its_ef), index, queries, truth, arguments.rounds, its_ef, ef)
        row[3] = "%.3f" % recall(search(its_ef), its_truth)
        yield row


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--a", default="", help="the server; tern-server by default, built in release")
    parser.add_argument("--options", default="", help="for the server, as on its command line")
    parser.add_argument("--count", type=int, default=100_000)
    parser.add_argument("--dimension", type=int, default=384)
    parser.add_argument("--m", type=int, default=16)
    parser.add_argument("--ef-construction", type=int, default=200)
    parser.add_argument("--recall", type=float, default=0.95)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--only", choices=["flat", "hnsw"])
    parser.add_argument("--update-library", action="store_true", help="replace the vectors in hnswlib too, which takes minutes")
    parser.add_argument("--out", default="", help="a folder for the table and its figures")
    arguments = parser.parse_args()
    exit_on_sigterm()
    path = os.path.abspath(arguments.a) if arguments.a else release_server()
    print("%s; %d vectors of %d; %s" % (version_of(path), arguments.count, arguments.dimension, machine()), flush=True)
    data = generate([arguments.count, arguments.count // 2, HNSW_QUERIES], arguments.dimension)
    rows = []
    for measure in (flat, hnsw):
        if arguments.only in (None, measure.__name__):
            with Server(path, arguments.options.split()) as server:
                rows += measure(server, *data, arguments)
    lines = ["| " + " | ".join(map(str, row)) + " |" for row in [COLUMNS, ["---"] * len(COLUMNS), *rows]]
    write_report(arguments.out, "vectors", "\n".join(lines), COLUMNS, rows)


if __name__ == "__main__":
    main()
