#!/usr/bin/env python3
"""Compares the public API with its snapshot, PublicNames.txt, so that each change of the API shows in a diff.

    Tests/Compatibility/public-names.py FOLDER             fails on any difference
    Tests/Compatibility/public-names.py FOLDER --record    rewrites the snapshot

documentation.sh calls it. FOLDER has a folder of symbol graphs for each module. Each line of the snapshot has a name and,
after a tab, a declaration or a conformance. Names that the documentation hides are left out.
"""
import json
import pathlib
import re
import sys

SNAPSHOT = pathlib.Path(__file__).parent / "PublicNames.txt"
RECORDING = "Tests/Scripts/documentation.sh .build/release --record"
# Attributes, and the names that parameters have inside a function, do not concern callers.
IGNORED_FRAGMENTS = ("attribute", "internalParam")
# Nor does it concern them that a function runs on its caller's actor, or that a protocol inherits a hidden check.
IGNORED_TEXT = r"(nonisolated)?\(nonsending\) |, _Checked\w+Declarations"
# The compiler adds these conformances by itself, and each version has others.
IGNORED_PROTOCOLS = ("", "SendableMetatype", "Copyable", "Escapable", "BitwiseCopyable")


def declaration(symbol):
    fragments = [part["spelling"] for part in symbol["declarationFragments"] if part["kind"] not in IGNORED_FRAGMENTS]
    text = re.sub(IGNORED_TEXT, "", "".join(fragments))
    return re.sub(r" (?=:)|^convenience ", "", " ".join(text.split()))


def read_module(folder):
    """Yields a line for each declaration and conformance of a module, without the members that its types inherit."""
    graphs = [json.loads(file.read_text()) for file in sorted(folder.glob("*.symbols.json"))]
    symbols = {symbol["identifier"]["precise"]: symbol for graph in graphs for symbol in graph["symbols"]}

    def path(identifier):
        return "/".join(symbols[identifier]["pathComponents"])

    for identifier, symbol in symbols.items():
        if "::SYNTHESIZED::" not in identifier:
            yield f"{folder.name}.{path(identifier)}\t{declaration(symbol)}"
    for relation in (relation for graph in graphs for relation in graph["relationships"]):
        if relation["kind"] != "conformsTo" or relation["source"] not in symbols:
            continue
        target = path(relation["target"]) if relation["target"] in symbols else relation.get("targetFallback", "")
        protocol = target.split(".")[-1]
        if protocol not in IGNORED_PROTOCOLS:
            yield f"{folder.name}.{path(relation['source'])}\t: {protocol}"


def main(folder, *options):
    present = {line for module in pathlib.Path(folder).iterdir() for line in read_module(module)}
    if options == ("--record",):
        SNAPSHOT.write_text("".join(line + "\n" for line in sorted(present)))
        return 0
    recorded = set(SNAPSHOT.read_text().splitlines())
    if present == recorded:
        return 0
    for line in sorted(present ^ recorded):
        print("+" if line in present else "-", line)
    print(f"error: the public API differs from {SNAPSHOT.name}. If that is intended, run: {RECORDING}")
    return 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
