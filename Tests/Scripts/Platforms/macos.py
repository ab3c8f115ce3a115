#!/usr/bin/env python3
"""Type-checks every product, trait and sample for arm64 macOS 15, on Linux, after the test build (Tests/Scripts/build.sh).

    Tests/Scripts/Platforms/macos.py [MODULE…]

Tern's Swift is the same on every system, so what can fail on a Mac is an API that needs a later macOS. Compiled modules keep Apple's
availability on Linux too. This copies those of the build and of the toolchain, changes the target in their headers, and runs the compiler
for macOS against them. So the dependencies, Foundation and Dispatch are the real ones as built for Linux, and not Apple's builds of them.
"""
import concurrent.futures, json, os, pathlib, subprocess, sys, tempfile

from modules import frontend_arguments, planned

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = (ROOT / ".build/release").resolve()
TARGET = "arm64-apple-macosx15.0"


def retarget(source, destination, triple):
    """The triple is the first thing of its kind in the file. Its length must stay, so the version gets leading zeros."""
    other = "arm64-apple-macos" + "15".rjust(len(triple) - len("arm64-apple-macos"), "0")
    destination.write_bytes(source.read_bytes().replace(triple.encode(), other.encode(), 1))


def prepare(folder):
    """Returns the command that type-checks for macOS."""
    information = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))
    triple, resources = information["target"]["triple"], pathlib.Path(information["paths"]["runtimeResourcePath"])
    processor, modules = triple.split("-")[0], folder / "macosx"
    modules.mkdir()
    for module in [*(resources / "linux").glob("*.swiftmodule"), *(resources / "linux" / processor).glob("*.swiftmodule"),
                   *(BUILD / "Modules").glob("*.swiftmodule")]:
        for source in [module, module / f"{triple}.swiftmodule", module / f"{processor}.swiftmodule"]:
            if source.is_file():
                retarget(source, modules / module.name, triple)
    for entry in resources.iterdir():
        if not (folder / entry.name).exists():
            (folder / entry.name).symlink_to(entry)
    # The headers below these modules stay those of Linux.
    library = folder / "glibc"
    library.mkdir()
    for source in (resources / "linux" / processor).glob("*"):
        if source.name in ("glibc.modulemap", "SwiftGlibc.h"):
            (library / source.name).write_text(source.read_text().replace('"assert.h"', '"/usr/include/assert.h"'))
    plugins = resources / "host"
    return ["swiftc", "-frontend", "-typecheck", "-target", TARGET, "-clang-target", triple, "-resource-dir", folder, "-disable-objc-interop",
            "-module-cache-path", folder / "cache", "-I", modules, "-Xcc", f"-fmodule-map-file={library}/glibc.modulemap",
            "-Xcc", "-D_GNU_SOURCE", "-no-color-diagnostics", "-diagnostic-style", "llvm",
            "-plugin-path", plugins / "plugins", "-in-process-plugin-server-path", plugins / "libSwiftInProcPluginServer.so"]


def errors(compiler, *arguments):
    done = subprocess.run([*compiler, *arguments], capture_output=True, text=True)
    found = list(dict.fromkeys(line for line in done.stderr.splitlines() if "error: " in line))
    return found or ([done.stderr[-2000:]] if done.returncode else [])


def main():
    commands = planned(BUILD).values()
    ours = [command for command in commands if command["sources"][0].startswith((f"{ROOT}/Sources/", f"{ROOT}/Samples/"))]
    chosen = [command for command in ours if command["moduleName"] in sys.argv[1:] or len(sys.argv) == 1]
    if not chosen:
        sys.exit("error: the last build has no such module")
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        compiler = prepare(folder)
        # A check that cannot fail would say nothing.
        (folder / "new.swift").write_text("import Foundation\nfunc first(_ all: InlineArray<2, Date>) -> Date { all[0] }\n")
        seen = errors(compiler, folder / "new.swift")
        if not any("only available in macOS 26" in line for line in seen):
            sys.exit("\n".join(["error: an API of macOS 26 went unnoticed", *seen]))
        is_right = True
        with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("TERN_JOBS", "2"))) as pool:
            for command, found in zip(chosen, pool.map(lambda command: errors(compiler, *frontend_arguments(command)), chosen)):
                print(f"{command['moduleName']}: {len(found)} errors", *found[:20], sep="\n  ", flush=True)
                is_right = is_right and not found
    sys.exit(0 if is_right else 1)


main()
