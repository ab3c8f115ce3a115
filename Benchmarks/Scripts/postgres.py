"""A temporary PostgreSQL primary and two standbys, one in each zone. A commit returns when the primary and one standby have synced."""

import contextlib
import os
import pwd
import secrets
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from servers import free_port, kill, output_of, spawn, wait_until
from zones import NAMES, Zones

STANDBYS: tuple[str, ...] = ("standby1", "standby2")
SETTINGS: str = f"""
unix_socket_directories = ''
synchronous_standby_names = 'ANY 1 ({", ".join(STANDBYS)})'
synchronous_commit = on
shared_buffers = 512MB
wal_keep_size = 1GB
# The data is in memory, and each statement needs only one plan.
random_page_cost = 1.1
plan_cache_mode = force_generic_plan
jit = off
# A checkpoint or a vacuum would fall into one of the short runs, and not into the others.
checkpoint_timeout = 1h
max_wal_size = 8GB
autovacuum = off
"""


def program(name: str) -> str:
    with contextlib.suppress(FileNotFoundError):
        path: str = os.path.join(output_of(["pg_config", "--bindir"]).strip(), name)
        if os.access(path, os.X_OK):
            return path
    sys.exit(f"{name} is missing: apt-get install postgresql libpq-dev")


def version() -> str:
    return str(output_of([program("postgres"), "--version"]).split()[2])


def address_of(host: str, port: int) -> str:
    return f"hostaddr={host} port={port} user=service dbname=postgres sslmode=disable gssencmode=disable"


def stop(server: subprocess.Popen[bytes]) -> None:
    """Unlike SIGKILL, SIGQUIT lets the server end its children and remove its shared memory."""
    server.send_signal(signal.SIGQUIT)
    try:
        server.wait(30)
    except subprocess.TimeoutExpired:
        kill(server)


class Cluster:
    """Clients need the primary's `address`, and `environment`, which has the password."""

    def __init__(self, folder: Path, zones: Zones, server_variables: dict[str, str] | None = None) -> None:
        self.servers: list[subprocess.Popen[Any]] = []
        self.server_variables: dict[str, str] = server_variables or {}
        self.zones: Zones = zones
        self.folder: Path = folder
        self.port: int = free_port()
        self.address: str = address_of(zones.hosts[NAMES[0]].address, self.port)
        # The caller's variables could select another server, or change its settings.
        self.environment: dict[str, str] = {name: value for name, value in os.environ.items() if not name.startswith("PG")}
        self.environment["PGPASSWORD"] = secrets.token_hex(16)
        self.options: dict[str, Any] = dict(cwd=folder, env=self.environment, umask=0o077)
        # PostgreSQL refuses to run as root.
        if os.geteuid() == 0:
            user: pwd.struct_passwd = pwd.getpwnam("nobody")
            os.chown(folder, user.pw_uid, user.pw_gid)
            self.options.update(user=user.pw_uid, group=user.pw_gid, extra_groups=[])

    def run(self, name: str, *words: str) -> str:
        with self.zones.inside():
            return str(output_of([program(name), *words], **self.options).strip())

    def create(self, connections: int) -> None:
        # Only the folder's owner can reach the file.
        (self.folder / "password").write_text(self.environment["PGPASSWORD"])
        (self.folder / "password").chmod(0o644)
        self.run("initdb", "-D", "primary", "-U", "service", "--auth=scram-sha-256", "--pwfile=password", "--encoding=UTF8", "--locale=C")
        with open(self.folder / "primary/postgresql.conf", "a") as file:
            print(f"{SETTINGS}max_connections = {connections + 10}", file=file)
        with open(self.folder / "primary/pg_hba.conf", "a") as file:
            file.writelines(f"host all,replication service {host.address}/32 scram-sha-256\n" for host in self.zones.hosts.values())

    def start(self, name: str, zone: str, port: int, stack: contextlib.ExitStack) -> None:
        host: str = self.zones.hosts[zone].address
        log: Path = self.folder / f"{name}.log"
        words: list[object] = [program("postgres"), "-D", name, "-h", host, "-p", port, f"--cluster_name={name}"]
        variables: list[str] = ["=".join(pair) for pair in self.server_variables.items()]
        with self.zones.inside(zone):
            server: subprocess.Popen[bytes] = spawn(["env", *variables, *words], log, **self.options)
        self.servers.append(server)
        stack.callback(stop, server)
        is_over: object = wait_until(lambda: server.poll() is not None or self.run("pg_isready", "-d", address_of(host, port)), 60,
                                     ignoring=subprocess.CalledProcessError)
        if not is_over or server.poll() is not None:
            sys.exit(f"PostgreSQL's {name} does not start:\n{log.read_text()[-4000:]}")

    def await_standbys(self) -> None:
        query = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum' AND replay_lsn >= pg_current_wal_flush_lsn()"
        if not wait_until(lambda: int(self.run("psql", "-XAt", "-d", self.address, "-c", query)) == len(STANDBYS), 60):
            sys.exit("PostgreSQL's standbys are not both synchronous and up to date")


@contextlib.contextmanager
def running(connections: int, zones: Zones, server_variables: dict[str, str]) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="tern-postgres-") as folder, contextlib.ExitStack() as stack:
        cluster = Cluster(Path(folder), zones, server_variables)
        cluster.create(connections)
        cluster.start("primary", NAMES[0], cluster.port, stack)
        for name, zone in zip(STANDBYS, NAMES[1:], strict=True):
            cluster.run("pg_basebackup", "-d", cluster.address, "-D", name, "--write-recovery-conf", "--checkpoint=fast")
            cluster.start(name, zone, free_port(), stack)
        cluster.await_standbys()
        yield cluster
        cluster.await_standbys()
