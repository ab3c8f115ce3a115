#!/usr/bin/env python3
"""Runs the pods of Samples/Kubernetes in network namespaces, with a name server of its own, and does to them what a platform does: ordered
and parallel starts, new addresses, rolling updates, scaling, a drained node, a new password. Then come the faults that a majority must survive.

    Tests/Processes/Faults/deploy.py --tern .build/release/tern-server [--service PROGRAM] [SCENE…]

--service is Tests/Processes/CounterService; its pods are then used for the scenes of a deploy. Clients write to every ready pod all the time. A
scene fails if an acknowledged write is lost, or if none is acknowledged for 2 s. Needs root, iproute2 and PyYAML.
"""
import argparse, http.client, os, shutil, signal, socket, struct, subprocess, sys, tempfile, threading, time

import yaml

from lab import Network, end_on_signals  # Also puts Benchmarks on the import path.
from resp import Client, ask, fields
from servers import ROOT, spawn, wait_until

SAMPLES = os.path.join(ROOT, "Samples", "Kubernetes")
PASSWORD = "secret"
PAUSE_MAX = 2.0


def wait_for(condition, what):
    wait_until(condition, 40, error=TimeoutError(what))


class NameServer(threading.Thread):
    """Answers A queries: `pod-N` with that pod's address, and any other name with those of all pods, or if `is_blind` with the asker's."""

    def __init__(self, platform):
        super().__init__(daemon=True)
        self.platform, self.is_silent, self.is_blind = platform, False, False
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((platform.network.hosts["control"].address, 53))

    def run(self):
        while True:
            query, sender = self.socket.recvfrom(512)
            end = query.index(0, 12) + 5
            name = query[13:13 + query[12]].decode()
            pods = [pod for pod in list(self.platform.pods.values()) if not name.startswith("pod-") or pod.name == name]
            pods = [pod for pod in pods if not self.is_blind or pod.address == sender[0]]
            records = [b"\xc0\x0c" + struct.pack("!HHIH", 1, 1, 1, 4) + socket.inet_aton(pod.address) for pod in pods if query[end - 3] == 1]
            if not self.is_silent:
                head = query[:2] + struct.pack("!HHHHH", 0x8580 if pods else 0x8583, 1, len(records), 0, 0)
                self.socket.sendto(head + query[12:end] + b"".join(records), sender)


class Pod:
    def __init__(self, name, host, address, password):
        self.name, self.host, self.address, self.password = name, host, address, password
        self.process, self.is_ending = None, False

    def connect(self, timeout):
        connection = Client((self.address, 6379), timeout, raises=False)
        connection("AUTH", self.password)
        return connection

    def ask(self, *words):
        try:
            return ask((self.address, 6379), *words, password=self.password)
        except OSError:
            return None


class Platform:
    """Each start of a pod takes the address that has been free for longest."""

    def __init__(self, options):
        self.options, self.pods, self.size, self.uses_service, self.members = options, {}, 3, False, None
        self.password, self.second_password = PASSWORD, None
        self.free = ["host%d" % n for n in range(12)]
        self.network = Network(self.free)
        if self.network.setup_error:
            sys.exit("no network namespaces: " + self.network.setup_error)
        self.network.enter("control")
        self.folder = tempfile.mkdtemp(prefix="tern-deploy-")
        with open(self.folder + "/resolv.conf", "w") as file:
            file.write("nameserver %s\n" % self.network.hosts["control"].address)
        self.names = NameServer(self)
        self.names.start()

    def container(self):
        with open(os.path.join(SAMPLES, "swift-service.yaml" if self.uses_service else "tern-server.yaml")) as file:
            return next(yaml.safe_load_all(file))["spec"]["template"]["spec"]["containers"][0]

    def start(self, number):
        host = self.free.pop(0)
        pod = self.pods[number] = Pod("pod-%d" % number, host, self.network.hosts[host].address, self.password)
        places = {"/data": "%s/%s" % (self.folder, pod.name), "$(REDISCLI_AUTH)": pod.password}
        os.makedirs(places["/data"], exist_ok=True)
        container = self.container()
        environment = {item["name"]: places.get(item.get("value"), item.get("value", pod.password)) for item in container["env"]}
        environment["TERN_CLUSTER_SIZE"] = str(self.size)
        words = [self.options.service] if self.uses_service else [self.options.tern] + [places.get(a, a) for a in container["args"][1:]]
        environment["TERN_BACKUP"] = self.folder + "/backup"
        os.makedirs(environment["TERN_BACKUP"], exist_ok=True)
        if not self.uses_service:
            words += ["--tern-size", str(self.size), "--tern-backup-dir", environment["TERN_BACKUP"]]
        if self.second_password and self.uses_service:
            environment["TERN_SECOND_PASSWORD"] = self.second_password
        elif self.second_password:
            words += ["--user", "default", "on", ">" + pod.password, ">" + self.second_password, "~*", "&*", "+@all"]
        if self.members:
            words += ["--tern-join", *self.members]
        # `ip netns exec` gives the process mounts of its own.
        words = ["sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"', self.folder + "/resolv.conf"] + words
        pod.process = spawn(self.network.command(host, words), "%s/%s.log" % (self.folder, pod.name), env={**os.environ, **environment})

    def probe(self, number, kind, is_strict=False):
        pod, probe = self.pods[number], self.container()[kind]
        if not self.uses_service:
            option, address = probe["exec"]["command"][1:]
            words = [self.options.tern, option + "-strict" * is_strict, address]
            return not subprocess.run(self.network.command(pod.host, words), env={**os.environ, "REDISCLI_AUTH": pod.password},
                                      capture_output=True).returncode
        try:
            return request(pod, "GET", probe["httpGet"]["path"] + "?strict" * is_strict, 1) == 200
        except OSError:
            return False

    def is_ready(self, number, is_strict=False):
        has_started = "startupProbe" not in self.container() or self.probe(number, "startupProbe")
        return has_started and self.probe(number, "readinessProbe", is_strict)

    def is_alive(self, number):
        return self.probe(number, "livenessProbe")

    def deploy(self, *numbers, is_strict=False):
        for number in numbers:
            self.start(number)
        for number in numbers:
            wait_for(lambda: self.is_ready(number, is_strict), "pod-%d is not ready" % number)

    def stop(self, *numbers, how=signal.SIGTERM, loses_volume=False):
        for number in numbers:
            self.pods[number].is_ending = True
            self.pods[number].process.send_signal(how)
        for number in numbers:
            self.pods[number].process.wait(30)
            pod = self.pods.pop(number)
            self.free.append(pod.host)
            if loses_volume:
                shutil.rmtree("%s/%s" % (self.folder, pod.name))

    def roll(self):
        for number in sorted(self.pods, reverse=True):
            self.stop(number)
            self.deploy(number)

    def leader(self):
        return next((n for n, pod in self.pods.items() if fields(pod.ask("INFO", "replication")).get("tern_state") == "leader"), None)

    def followers(self):
        leader = self.leader()
        return [number for number in self.pods if number != leader]

    def settle(self, voters):
        def is_settled():
            leader = self.leader()
            nodes = [] if leader is None else self.pods[leader].ask("TERN", "NODES") or []
            return [node[9] for node in nodes if node[7] in ("leader", "voter")] == ["1"] * voters \
                and all(pod.ask("TERN", "READY") == "OK" for pod in self.pods.values())
        wait_for(is_settled, "there are not %d voters" % voters)

    def clear(self):
        self.stop(*self.pods, how=signal.SIGKILL)
        self.network.heal()
        self.size, self.members, self.names.is_silent, self.names.is_blind = 3, None, False, False
        self.password, self.second_password = PASSWORD, None
        for name in os.listdir(self.folder):
            if os.path.isdir(self.folder + "/" + name):
                shutil.rmtree(self.folder + "/" + name)


def request(pod, method, path, timeout):
    connection = http.client.HTTPConnection(pod.address, 8080, timeout=timeout)
    try:
        connection.request(method, path)
        return connection.getresponse().status
    except http.client.HTTPException as error:
        raise OSError(error)
    finally:
        connection.close()


class Load:
    """One client for each pod. Each write is to a new key."""

    def __init__(self, platform):
        self.platform, self.acknowledged, self.is_over = platform, [], False
        self.threads = [threading.Thread(target=self.write, args=(number,), daemon=True) for number in range(10)]
        for thread in self.threads:
            thread.start()
        wait_for(lambda: self.acknowledged, "no write is acknowledged")

    def write(self, number):
        self.platform.network.enter("control")
        count, connection = 0, None
        while not self.is_over:
            time.sleep(0.01)
            pod, count = self.platform.pods.get(number), count + 1
            key = "%d-%d" % (number, count)
            try:
                if pod is None or pod.is_ending:
                    connection = None
                elif self.platform.uses_service:
                    if request(pod, "POST", "/counters/" + key, 1) == 200:
                        self.acknowledged.append((time.monotonic(), key))
                else:
                    connection = connection or pod.connect(1)
                    if connection("INCR", "counter:" + key) == 1:
                        self.acknowledged.append((time.monotonic(), key))
            except OSError:
                connection = None

    def pause(self):
        """The longest time without an acknowledgement since the last call."""
        time.sleep(0.3)
        wait_for(lambda: time.monotonic() - self.acknowledged[-1][0] < 0.1, "writes do not resume")
        times = sorted(at for at, _ in self.acknowledged if at >= getattr(self, "since", 0))
        self.since = times[-1]
        return max(b - a for a, b in zip(times, times[1:]))

    def lost(self):
        self.is_over = True
        for thread in self.threads:
            thread.join()
        keys = ["counter:" + key for _, key in self.acknowledged]
        return sum(value != "1" for value in self.platform.pods[self.platform.leader()].ask("MGET", *keys))


def trio(platform):
    platform.deploy(0, 1, 2)
    platform.settle(3)


def ordered_start(platform):
    for number in range(3):
        platform.deploy(number)
    yield "start, one pod after the other"
    platform.settle(3)
    platform.roll()
    yield "rolling update, with new addresses"


def parallel_start(platform):
    platform.deploy(*range(5))
    yield "start of five pods for three seats"
    platform.settle(3)
    platform.stop(3, 4)
    platform.settle(3)
    yield "two pods removed at once"
    leader = platform.leader()
    platform.stop(leader, loses_volume=True)
    platform.deploy(leader)
    platform.settle(3)
    yield "the leader's node is drained, and its volume lost"
    platform.stop(0, 1, 2)
    for number in range(3):
        platform.deploy(number)
    platform.settle(3)
    yield "all stopped, and started in order at new addresses", None


def life(platform):
    platform.size = 1
    platform.deploy(0)
    yield "one instance"
    for platform.size, numbers in (3, (1, 2)), (5, (3, 4)):
        platform.deploy(*numbers)
        platform.settle(platform.size)
        yield "grown to %d" % platform.size
    platform.size = 3
    platform.roll()
    platform.stop(3, 4, loses_volume=True)
    platform.settle(3)
    yield "shrunk to 3"
    for number in range(3):
        platform.deploy(number + 5, is_strict=True)
        platform.stop(number, loses_volume=True)
    platform.settle(3)
    yield "every machine replaced"


def scale_down(platform):
    platform.deploy(*range(5))
    yield "start of five pods for three seats"
    for _ in range(3):
        platform.settle(3)
        leader = platform.leader()
        voter = next(node[3] for node in platform.pods[leader].ask("TERN", "NODES") if node[7] == "voter")
        leaving = leader, next(number for number, pod in platform.pods.items() if voter == pod.address + ":6379")
        platform.stop(*leaving, loses_volume=True)
        platform.settle(3)
        yield "the leader and another voter removed at once"
        platform.deploy(*leaving, is_strict=True)


def blue_green(platform):
    blue, green = (0, 1, 2), (3, 4, 5)
    trio(platform)
    yield "start"
    platform.deploy(*green, is_strict=True)
    platform.stop(*green, loses_volume=True)
    platform.settle(3)
    yield "three green pods added, and rolled back"
    platform.deploy(*green, is_strict=True)
    for number in blue:
        platform.stop(number, loses_volume=True)
    platform.settle(3)
    yield "three green pods added, and the blue ones stopped in turn"


def password(platform):
    trio(platform)
    yield "start"
    for platform.password, platform.second_password, title in (
            (PASSWORD, "new", "the new password is accepted"), ("new", PASSWORD, "it is used"), ("new", None, "the old one is dropped")):
        platform.roll()
        platform.settle(3)
        yield title
    if any("WRONGPASS" not in str(ask((pod.address, 6379), "AUTH", PASSWORD)) for pod in platform.pods.values()):
        raise TimeoutError("the old password still works")


def probes(platform):
    def expect_unready(why, is_strict):
        platform.start(3)
        time.sleep(4)
        if platform.is_ready(3, is_strict) or not platform.is_alive(3):
            raise TimeoutError("a pod that cannot join is ready, or not alive: " + why)
        platform.stop(3, loses_volume=True)

    trio(platform)
    yield "start"
    platform.password = "other"
    expect_unready("another password", is_strict=False)
    yield "a pod with another password is not ready"
    platform.password, platform.names.is_blind = PASSWORD, True
    expect_unready("DNS shows it only itself", is_strict=True)
    platform.names.is_blind = False
    yield "nor strictly so while DNS shows it only itself"
    number = platform.followers()[0]
    platform.pods[number].process.send_signal(signal.SIGSTOP)
    if platform.is_alive(number):
        raise TimeoutError("a pod that hangs is alive")
    platform.pods[number].process.send_signal(signal.SIGCONT)
    platform.settle(3)
    yield "a pod that hangs is not alive"


def faults(platform):
    trio(platform)
    yield "start"
    for _ in range(3):
        leader = platform.leader()
        platform.stop(leader, how=signal.SIGKILL)
        yield "kill -9 of the leader", 0.3
        platform.deploy(leader)
        # A member that has just started waits for a lease that it may have granted before.
        time.sleep(1)
    leader = platform.pods[platform.leader()]
    leader.process.send_signal(signal.SIGSTOP)
    time.sleep(3)
    leader.process.send_signal(signal.SIGCONT)
    yield "the leader is suspended"
    for both in True, False:
        platform.settle(3)
        platform.network.cut([platform.pods[n].host for n in platform.followers()], [platform.pods[platform.leader()].host], both)
        time.sleep(3)
        yield "the leader is cut off" + ("" if both else ", in one direction")
        platform.network.heal()
    platform.settle(3)
    first, second = platform.followers()
    platform.network.cut([platform.pods[first].host], [pod.host for pod in platform.pods.values()])
    time.sleep(28)
    platform.network.heal()
    platform.stop(second, how=signal.SIGKILL)
    yield "a follower returns after 28 s, and the other stops"
    platform.deploy(second)
    platform.names.is_silent = True
    time.sleep(4)
    platform.stop(platform.leader(), how=signal.SIGKILL)
    yield "DNS is silent, and the leader is killed"


def list_of_names(platform):
    platform.members = ["pod-%d:6379" % number for number in range(3)]
    trio(platform)
    yield "start with a list of names"
    platform.names.is_silent = True
    time.sleep(1)
    leader = platform.leader()
    platform.stop(leader, how=signal.SIGKILL)
    yield "DNS is silent, and the leader is killed"
    platform.names.is_silent = False
    platform.deploy(leader)
    platform.settle(3)
    platform.members = None
    platform.roll()
    platform.deploy(3)
    platform.stop(0)
    platform.settle(3)
    yield "changed over to one name, and one machine replaced"


SCENES = {scene.__name__: scene
          for scene in (ordered_start, parallel_start, life, scale_down, blue_green, password, probes, faults, list_of_names)}


def play(scene, platform):
    """Each step of a scene yields its title, and perhaps its own limit for the pause."""
    load, is_good = None, True
    try:
        for step in scene(platform):
            title, limit = step if isinstance(step, tuple) else (step, PAUSE_MAX)
            load = load or Load(platform)
            pause = load.pause()
            is_slow = limit is not None and pause > limit
            is_good = is_good and not is_slow
            print("  %-58s %5.2f s%s" % (title, pause, "  TOO LONG" if is_slow else ""), flush=True)
        lost = load.lost()
        print("  %d writes acknowledged, %d lost" % (len(load.acknowledged), lost))
        return is_good and not lost
    except TimeoutError as error:
        print("  FAILED: %s" % error)
        for pod in platform.pods.values():
            print("   ", pod.name, pod.ask("TERN", "DOCTOR"))
        return False
    finally:
        if load:
            load.is_over = True
        platform.clear()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tern", required=True, type=os.path.abspath)
    parser.add_argument("--service", type=os.path.abspath)
    parser.add_argument("scenes", nargs="*", metavar="SCENE", help=", ".join(SCENES))
    options = parser.parse_args()
    end_on_signals()
    platform, is_good = Platform(options), True
    try:
        for name in options.scenes or SCENES:
            print("%s, with the longest pause of each step" % name, flush=True)
            platform.uses_service = bool(options.service) and name not in ("faults", "list_of_names")
            is_good = play(SCENES[name], platform) and is_good
    finally:
        platform.clear()
        platform.network.close()
    if is_good:
        shutil.rmtree(platform.folder)
    else:
        print("the logs are in " + platform.folder)
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
