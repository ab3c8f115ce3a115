#!/usr/bin/env python3
"""Compiles Tern under the conditions of a plain release build, which users ship.

    Tests/Scripts/Platforms/shipped.py
        every product with the default traits, against the other packages of an existing test build
    Tests/Scripts/Platforms/unstable.sh Tests/Scripts/Platforms/shipped.py --oldest
        every product and sample, and the other packages, with the oldest supported Swift, which must be in PATH

The test build and a debug build compile other branches. This check emits modules without machine code, which unlike a
type check includes the diagnostics of ownership, initialization and data races. Function bodies of other packages are
skipped, and a module is compiled again only if its inputs have changed.
"""
import concurrent.futures
import graphlib
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

from modules import frontend_arguments, planned

ROOT = pathlib.Path(__file__).resolve().parents[3]
IS_OLDEST = sys.argv[1:] == ["--oldest"]
SCRATCH = ROOT / ".build" / ("oldest-swift" if IS_OLDEST else "shipped")
TEST_BUILD = ROOT / ".build/release"
MODULES = SCRATCH / "modules"
DEBUG_ONLY = {"-DDEBUG", "-DTERN_PLANTED_BUGS"}
# The test build has all traits, and users have the default ones.
LEFT_OUT = DEBUG_ONLY if IS_OLDEST else DEBUG_ONLY | {"-DTracing", "-DConfiguration", "-DTLS"}


def is_ours(command):
    folders = ["Sources", "Samples"] if IS_OLDEST else ["Sources"]
    return command["sources"][0].startswith(tuple(f"{ROOT}/{folder}/" for folder in folders))


def imports(command):
    return [path.stem for path in (pathlib.Path(entry["name"]) for entry in command["inputs"]) if path.suffix == ".swiftmodule"]


def compile_module(command, version, plugins):
    """Returns the compiler's errors."""
    module = MODULES / f"{command['moduleName']}.swiftmodule"
    stamp = module.with_suffix(".stamp")
    line = ["swiftc", "-frontend", "-emit-module", "-o", module, "-I", MODULES, "-module-cache-path", SCRATCH / "cache",
            "-plugin-path", plugins / "plugins", "-in-process-plugin-server-path", plugins / "libSwiftInProcPluginServer.so",
            "-suppress-warnings", "-diagnostic-style", "llvm", "-sil-verify-none",
            *(word for word in frontend_arguments(command) if word not in LEFT_OUT)]
    if not IS_OLDEST and not is_ours(command):
        shutil.copyfile(TEST_BUILD / "Modules" / module.name, module)
        return ""
    headers = sorted(ROOT.glob("Sources/**/*.h")) if is_ours(command) else []
    # SwiftPM lists the traits in another order each time.
    digest = hashlib.sha256(repr((version, sorted(map(str, line)))).encode())
    for path in [*command["sources"], *headers, *(MODULES / f"{name}.swiftmodule" for name in imports(command))]:
        digest.update(pathlib.Path(path).read_bytes())
    if stamp.exists() and stamp.read_text() == digest.hexdigest():
        return ""
    stamp.unlink(missing_ok=True)
    if not is_ours(command):
        line.append("-experimental-skip-all-function-bodies")
    done = subprocess.run(line, capture_output=True, text=True)
    if done.returncode != 0:
        return done.stderr[-8000:] or f"the compiler ended with status {done.returncode}"
    stamp.write_text(digest.hexdigest())
    return ""


def plan_for_oldest(version):
    promised = re.search(r"swift-tools-version: (\S+)", (ROOT / "Package.swift").read_text())[1]
    if f"Swift version {promised}" not in version:
        sys.exit(f"error: this check needs Swift {promised}, and found {version}")
    # This option plans the build without running it.
    subprocess.run(["swift", "build", "--quiet", "--package-path", ROOT, "--scratch-path", SCRATCH, "--enable-all-traits",
                    "--print-manifest-job-graph"], stdout=subprocess.DEVNULL, check=True)
    return planned(next(SCRATCH.glob("*/debug")))


def main():
    if sys.argv[1:] and not IS_OLDEST:
        sys.exit(__doc__)
    toolchain = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))
    version = toolchain["compilerVersion"]
    plugins = pathlib.Path(toolchain["paths"]["runtimeResourcePath"]) / "host"
    commands = plan_for_oldest(version) if IS_OLDEST else planned(TEST_BUILD)
    MODULES.mkdir(parents=True, exist_ok=True)
    ours = [name for name, command in commands.items() if is_ours(command)]
    graph, wanted = {}, list(ours)
    while wanted:
        name = wanted.pop()
        graph[name] = imports(commands[name])
        wanted += set(graph[name]) - graph.keys()

    order = graphlib.TopologicalSorter(graph)
    order.prepare()
    running, failed = {}, []
    with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("TERN_JOBS", "2"))) as pool:
        while running := running | {pool.submit(compile_module, commands[name], version, plugins): name
                                    for name in order.get_ready()}:
            future = next(concurrent.futures.as_completed(running))
            name = running.pop(future)
            if future.result():
                print(future.result(), flush=True)
                failed.append(name)
            else:
                order.done(name)
    if failed or not ours:
        sys.exit(f"error: {version} rejects {', '.join(failed) or 'the plan'}; the modules above were not compiled")
    print(f"{version} compiles all {len(ours)} modules as a plain release build has them")


main()
