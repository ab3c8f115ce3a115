"""Libraries that need JSON and search, as applications use them, through a failover: LangGraph, RedisVL, LangChain and Redis OM.

usage: search_libraries.py SERVER-PROGRAM [--seed 1] [--places leader,follower,spread,sentinels]

Each library writes numbered items on a thread of its own to a quorum of three, and looks for each item at once. It connects through a proxy
that cuts requests at random bytes: to the first leader, to a follower, or to all members in turn. Or it finds the leader by sentinels.
The leader is killed (kill -9) meanwhile. Afterwards the new leader must find every acknowledged item, and the restarted member must have
the same indexes. The first violation ends the program with status 1; the data stay in the folder that is named.
"""

import argparse
import contextlib
import itertools
import operator
import os
import random
import signal
import struct
import sys
import threading
import traceback
from typing import Annotated, Optional, TypedDict

import redis
import redis_om
from langchain_core.embeddings import Embeddings
from langchain_redis import RedisChatMessageHistory, RedisVectorStore
from langgraph.checkpoint.redis import RedisSaver
from langgraph.graph import START, StateGraph
from langgraph.store.redis import RedisStore
from langgraph.types import Command, interrupt
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query import AggregateHybridQuery, CountQuery, FilterQuery, TextQuery, VectorQuery, VectorRangeQuery
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.redis.connection import RedisConnectionFactory
from redisvl.utils.vectorize import CustomVectorizer

from differences import differs
from proxy import PLACES, Proxy, targets  # Also puts Tests/Processes/Faults and Benchmarks on the import path.
import lab
from resp import ask, pairs
from servers import exit_on_sigterm, wait_until

DIMENSION = 32
# Items that each library has to write before the kill, and again after it.
ITEMS = 15


def embed(text):
    """Stands in for a model: the sum of a random vector for each word, so texts with the same words are near."""
    words = [random.Random(word) for word in text.lower().split()]
    return [sum(word.gauss(0, 1) for word in words) for _ in range(DIMENSION)]


def packed(text):
    return struct.pack("<%df" % DIMENSION, *embed(text))


def phrase(n):
    """It has no word in common with that of another number."""
    return "alpha%d beta%d gamma%d" % (n, n, n)


class WordEmbeddings(Embeddings):
    def embed_documents(self, texts):
        return [embed(text) for text in texts]

    def embed_query(self, text):
        return embed(text)


# A workload writes item n in `write` and finds it in `check`. After the failover, `finish` gets the numbers of the acknowledged items.


class Checkpoints:
    """A conversation for each item, which waits for an answer until after the failover."""

    name = "LangGraph's checkpointer"

    class State(TypedDict):
        said: Annotated[list, operator.add]

    def __init__(self, url):
        self.saver = RedisSaver(url)
        self.saver.setup()
        steps = [("greet", lambda state: {"said": ["hello"]}), ("ask", lambda state: {"said": [interrupt("go on?")]})]
        self.graph = StateGraph(self.State).add_sequence(steps).add_edge(START, "greet").compile(checkpointer=self.saver)

    def thread(self, n):
        return {"configurable": {"thread_id": "user-%d@example.org" % n}}

    def write(self, n):
        self.graph.invoke({"said": [phrase(n)]}, self.thread(n), durability="sync")

    def check(self, n):
        state = self.graph.get_state(self.thread(n))
        assert state.values == {"said": [phrase(n), "hello"]} and [i.value for i in state.interrupts] == ["go on?"], state
        assert [c.metadata["step"] for c in self.saver.list(self.thread(n))] == [1, 0, -1]

    def finish(self, numbers):
        for n in numbers[0], numbers[-1]:
            assert self.graph.invoke(Command(resume="yes"), self.thread(n)) == {"said": [phrase(n), "hello", "yes"]}
            assert len(list(self.saver.list(self.thread(n), filter={"source": "input"}))) == 1
            self.saver.delete_thread(self.thread(n)["configurable"]["thread_id"])
            assert list(self.saver.list(self.thread(n))) == []


class Memories:
    name = "LangGraph's store"

    def __init__(self, url):
        index = {"dims": DIMENSION, "embed": WordEmbeddings(), "fields": ["text"]}
        self.store = RedisStore(RedisConnectionFactory.get_redis_connection(url), index=index)
        self.store.setup()

    def space(self, n):
        return ("memories", "user-%d" % (n % 3))

    def write(self, n):
        self.store.put(self.space(n), "note-%d" % n, {"text": "draft"})
        self.store.put(self.space(n), "note-%d" % n, {"text": phrase(n), "n": n}, ttl=60)

    def check(self, n):
        assert self.store.get(self.space(n), "note-%d" % n).value == {"text": phrase(n), "n": n}
        assert [item.key for item in self.store.search(self.space(n), query=phrase(n), limit=1)] == ["note-%d" % n]

    def finish(self, numbers):
        n = numbers[0]
        assert self.store.list_namespaces(prefix=("memories",), max_depth=1) == [("memories",)]
        assert self.store.list_namespaces(suffix=self.space(n)[1:]) == [self.space(n)]
        assert [item.key for item in self.store.search(("memories",), filter={"n": n}, limit=1000)] == ["note-%d" % n]
        self.store.delete(self.space(n), "note-%d" % n)
        assert self.store.get(self.space(n), "note-%d" % n) is None
        assert "note-%d" % n not in [item.key for item in self.store.search(self.space(n), query=phrase(n))]


class HashIndex:
    name, storage, algorithm, vector = "RedisVL's index of hashes", "hash", "hnsw", staticmethod(packed)

    def __init__(self, url):
        attributes = {"dims": DIMENSION, "algorithm": self.algorithm, "distance_metric": "cosine", "datatype": "float32"}
        fields = [{"name": name, "type": kind} for name, kind in (("n", "numeric"), ("kind", "tag"), ("text", "text"), ("place", "geo"))]
        self.index = SearchIndex.from_dict({
            "index": {"name": "shops-" + self.storage, "prefix": "shop-" + self.storage, "storage_type": self.storage},
            "fields": fields + [{"name": "vector", "type": "vector", "attrs": attributes}]}, redis_url=url)
        self.index.create()

    def write(self, n):
        self.index.load([{"n": n, "kind": "kind-%d" % (n % 3), "text": phrase(n) + " selling shoes", "place": "%f,50" % (n / 100),
                          "vector": self.vector(phrase(n))}], id_field="n")

    def found(self, query):
        return [int(row["n"]) for row in self.index.query(query)]

    def check(self, n):
        kind, vector = Tag("kind") == "kind-%d" % (n % 3), embed(phrase(n))
        assert self.found(VectorQuery(vector, "vector", ["n"], kind, num_results=1)) == [n]
        near = Geo("place") == GeoRadius(n / 100, 50, 100, "m")
        assert self.found(FilterQuery(kind & near & (Text("text") % "sell shoe"), ["n"])) == [n]

    def finish(self, numbers):
        n = numbers[0]
        text, vector = phrase(n), embed(phrase(n))
        assert self.found(VectorRangeQuery(vector, "vector", ["n"], distance_threshold=0.01)) == [n]
        assert self.found(TextQuery(text + " shoes", "text", return_fields=["n"], stopwords=None))[0] == n
        assert self.found(AggregateHybridQuery(text, "text", vector, "vector", return_fields=["n"], stopwords=None))[0] == n
        pages = self.index.paginate(FilterQuery(Num("n") >= 0, ["n"], sort_by="n"), page_size=7)
        listed = [int(row["n"]) for page in pages for row in page]
        assert listed == sorted(set(listed)) and set(numbers) <= set(listed), listed
        self.index.drop_keys(self.index.key(str(n)))
        assert self.index.query(CountQuery(Num("n") >= 0)) == len(listed) - 1


class DocumentIndex(HashIndex):
    name, storage, algorithm, vector = "RedisVL's index of documents", "json", "flat", staticmethod(embed)


class Cache:
    name = "RedisVL's cache"

    def __init__(self, url):
        self.cache = SemanticCache("answers", distance_threshold=0.05, ttl=3600, vectorizer=CustomVectorizer(embed), redis_url=url,
                                   filterable_fields=[{"name": "user", "type": "tag"}])

    def write(self, n):
        self.cache.store(phrase(n), "answer %d" % n, metadata={"n": n}, filters={"user": "user-%d" % (n % 3)})

    def check(self, n):
        hits = self.cache.check(" ".join(reversed(phrase(n).split())), filter_expression=Tag("user") == "user-%d" % (n % 3))
        assert [(hit["response"], hit["metadata"]) for hit in hits] == [("answer %d" % n, {"n": n})], hits

    def finish(self, numbers):
        assert self.cache.check("something else") == []
        assert self.cache.check(phrase(numbers[0]), filter_expression=Tag("user") == "nobody") == []
        self.cache.clear()
        assert self.cache.check(phrase(numbers[0])) == []


class Router:
    name = "RedisVL's router"

    def __init__(self, url):
        routes = [Route(name="route-%d" % i, references=["topic%d" % i], distance_threshold=0.05) for i in range(3)]
        self.router = SemanticRouter("topics", routes, vectorizer=CustomVectorizer(embed), redis_url=url)

    def write(self, n):
        self.router.add_route_references("route-%d" % (n % 3), [phrase(n)])

    def check(self, n):
        assert self.router(phrase(n)).name == "route-%d" % (n % 3)

    def finish(self, numbers):
        assert self.router("something else").name is None
        self.router.remove_route("route-0")
        assert [[match.name for match in self.router.route_many("topic%d" % i, max_k=3)] for i in range(3)] == [[], ["route-1"], ["route-2"]]


class Chains:
    name = "LangChain's vector store and history"

    def __init__(self, url):
        self.store = RedisVectorStore(WordEmbeddings(), index_name="passages", redis_url=url, metadata_schema=[{"name": "n", "type": "numeric"}])
        self.history = RedisChatMessageHistory("session-1", redis_url=url)

    def write(self, n):
        self.store.add_texts([phrase(n)], [{"n": n}])
        self.history.add_user_message(str(n))

    def check(self, n):
        assert [passage.page_content for passage in self.store.similarity_search(phrase(n), k=1)] == [phrase(n)]

    def finish(self, numbers):
        assert [n for n in (int(message.content) for message in self.history.messages) if n in numbers] == numbers
        passages = self.store.max_marginal_relevance_search(phrase(numbers[0]), k=2, filter=Num("n") <= numbers[1])
        assert [passage.page_content for passage in passages] == [phrase(n) for n in numbers[:2]], passages


class Models:
    name = "Redis OM"

    def __init__(self, url):
        # RESP3, where RedisVL asks for RESP2.
        client = RedisConnectionFactory.get_redis_connection(url, decode_responses=True, protocol=3)
        options = redis_om.VectorFieldOptions
        layout = options.flat(type=options.TYPE.FLOAT32, dimension=DIMENSION, distance_metric=options.DISTANCE_METRIC.COSINE)

        class Address(redis_om.EmbeddedJsonModel, index=True):
            city: str = redis_om.Field(index=True)

            # Even an embedded model connects, and by default to port 6379.
            class Meta:
                database, embedded = client, True

        class Customer(redis_om.JsonModel, index=True):
            n: int = redis_om.Field(index=True, sortable=True)
            about: str = redis_om.Field(index=True, full_text_search=True)
            skills: list[str] = redis_om.Field(index=True)
            address: Address
            taste: list[float] = redis_om.Field([], vector_options=layout)
            distance: Optional[float] = None

            class Meta:
                database = client

        class Order(redis_om.HashModel, index=True):
            email: str = redis_om.Field(index=True)
            total: float = redis_om.Field(index=True)
            token: Optional[str] = redis_om.Field(None, expire=3600)

            class Meta:
                database = client

        self.Address, self.Customer, self.Order = Address, Customer, Order
        redis_om.Migrator(conn=client).run()

    def write(self, n):
        self.Customer(n=n, about=phrase(n), skills=["c++", "skill %d" % n], address=self.Address(city="São Paulo"), taste=embed(phrase(n))).save()
        self.Order(email="user-%d@example.org" % n, total=n + 0.5, token="t").save()

    def check(self, n):
        Customer, Order = self.Customer, self.Order
        found = Customer.find(Customer.about % ("beta%d" % n), Customer.skills << ["skill %d" % n], Customer.address.city == "São Paulo").all()
        assert [customer.n for customer in found] == [n], found
        assert [order.total for order in Order.find((Order.email == "user-%d@example.org" % n) & (Order.total > n)).all()] == [n + 0.5]

    def finish(self, numbers):
        Customer, n = self.Customer, numbers[0]
        assert [customer.n for customer in Customer.find(Customer.n >= 0).sort_by("-n").all() if customer.n in numbers] == numbers[::-1]
        order = self.Order.find(self.Order.email == "user-%d@example.org" % n).first()
        assert 0 < order.db().httl(order.key(), "token")[0] <= 3600
        nearest = redis_om.KNNExpression(k=1, vector_field=Customer.taste, score_field=Customer.distance, reference_vector=packed(phrase(n)))
        assert [customer.n for customer in Customer.find(knn=nearest).all()] == [n]
        Customer.find(Customer.n == n).first().update(address__city="Oslo")
        assert [customer.n for customer in Customer.find(Customer.address.city == "Oslo").all()] == [n]
        Customer.find(Customer.n == n).delete()
        assert Customer.find(Customer.address.city == "Oslo").count() == 0


def is_outage(error):
    """The libraries wrap the errors of redis-py in their own."""
    while error and not isinstance(error, (redis.ConnectionError, redis.TimeoutError, AssertionError)):
        if isinstance(error, redis.ResponseError) and any(word in str(error) for word in ("UNCERTAIN", "NOLEADER")):
            return True
        error = error.__cause__ or error.__context__
    return error is not None and not isinstance(error, AssertionError)


class Runner(threading.Thread):
    """An item whose write fails is given up, as it may or may not be there."""

    def __init__(self, workload, killed, stopping):
        super().__init__(daemon=True)
        self.workload, self.killed, self.stopping = workload, killed, stopping
        self.acknowledged, self.outages, self.problem = [], 0, None

    def run(self):
        n = 0
        while not self.stopping.wait(0.05):
            n += 1
            try:
                self.workload.write(n)
                self.acknowledged.append(n)
                self.workload.check(n)
            except Exception as error:
                if not (self.killed.is_set() and is_outage(error)):
                    self.problem = "%s, item %d:\n%s" % (self.workload.name, n, traceback.format_exc())
                    return
                self.outages += 1


def proceed(runners):
    """Waits until each has written more items."""
    goals = [len(runner.acknowledged) + ITEMS for runner in runners]

    def is_done():
        for runner in runners:
            if runner.problem:
                sys.exit(runner.problem)
        return all(len(runner.acknowledged) >= goal for runner, goal in zip(runners, goals))

    wait_until(is_done, 180, error=SystemExit("the libraries make no progress"))


def indexes(address: lab.Address) -> dict[str, tuple]:
    """The definition and the number of documents of each, as this member has them."""
    reports = {name: pairs(ask(address, "FT.INFO", name, timeout=30)) for name in ask(address, "FT._LIST", timeout=30)}
    return {name: (report["index_definition"], report["attributes"], report["num_docs"]) for name, report in reports.items()}


def check_pages(addresses: list[lab.Address], index: str, count: int) -> None:
    """Asks the next member for each page. All documents have the same score, so only the order of ties keeps the pages apart."""
    members = itertools.cycle(addresses)
    keys = {key for offset in range(0, count, 5) for key in ask(next(members), "FT.SEARCH", index, "*", "NOCONTENT", "LIMIT", offset, 5, timeout=30)[1:]}
    assert len(keys) == count or differs("FT.SEARCH"), "pages of FT.SEARCH have %d of %d documents" % (len(keys), count)
    if differs("FT.CURSOR", "READ"):
        return
    reply, rows = ask(next(members), "FT.AGGREGATE", index, "*", "LOAD", 1, "@__key", "WITHCURSOR", "COUNT", 5, timeout=30), []
    while True:
        assert isinstance(reply, list), reply
        rows += [row[1] for row in reply[0][1:]]
        if reply[1] == 0:
            break
        reply = ask(next(members), "FT.CURSOR", "READ", index, reply[1], timeout=30)
    assert len(set(rows)) == len(rows) == count, "FT.CURSOR returned %d of %d documents" % (len(set(rows)), count)


def run(cluster: lab.Cluster, url: str) -> None:
    first = cluster.leader()
    killed, stopping = threading.Event(), threading.Event()
    runners = [Runner(kind(url), killed, stopping) for kind in (Checkpoints, Memories, HashIndex, DocumentIndex, Cache, Router, Chains, Models)]
    for runner in runners:
        runner.start()
    proceed(runners)
    before = indexes(cluster.node(first))
    killed.set()
    cluster.signal("node", first, signal.SIGKILL)
    proceed(runners)
    cluster.start_one("node", first)
    leader = cluster.node(cluster.leader())
    stopping.set()
    for runner in runners:
        runner.join()
        if runner.problem:
            sys.exit(runner.problem)

    after = indexes(leader)
    assert {name: index[:2] for name, index in after.items()} == {name: index[:2] for name, index in before.items()}, (before, after)
    for name, (definition, _, count) in after.items():
        keys = {key for prefix in pairs(definition)["prefixes"] for key in ask(leader, "KEYS", prefix + "*", timeout=30)}
        kind = {"HASH": "hash", "JSON": "ReJSON-RL"}[pairs(definition)["key_type"]]
        assert count == sum(ask(leader, "TYPE", key, timeout=30) == kind for key in keys) > 0, name
    for runner in runners:
        for n in runner.acknowledged:
            runner.workload.check(n)
        runner.workload.finish(runner.acknowledged)
        print("passed: %s (%d items, %d failed calls)" % (runner.workload.name, len(runner.acknowledged), runner.outages), flush=True)
    for host in cluster.nodes:
        wait_until(lambda: indexes(cluster.node(host)) == indexes(leader), 60, error=SystemExit("the member %s has other indexes" % host))
    print("passed: %d indexes are the same on all members" % len(after))
    if not cluster.sentinels:
        check_pages(cluster.node_addresses(), "shops-hash", indexes(leader)["shops-hash"][2])
        print("passed: pages and cursors across the members", flush=True)


def main() -> None:
    places = [*PLACES, "sentinels"]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--places", type=lambda text: text.split(","), default=places)
    options = parser.parse_args()
    if not set(options.places) <= set(places):
        parser.error("places are " + ",".join(places))
    exit_on_sigterm()
    for place in options.places:
        print("place: " + place, flush=True)
        with contextlib.ExitStack() as stack:
            cluster = stack.enter_context(lab.Cluster(options.program, "layout" if place == "sentinels" else "quorum"))
            if cluster.sentinels:
                url = "redis+sentinel://%s/%s" % (",".join("%s:%d" % address for address in cluster.sentinel_addresses()), lab.GROUP)
            else:
                # The other members take over while the chosen one is down.
                proxy = Proxy(targets(cluster, place), options.seed, spares=cluster.node_addresses())
                url = "redis://127.0.0.1:%d" % stack.enter_context(proxy).port
            run(cluster, url)


main()
