#!/usr/bin/env python3
"""Checks that programs which use the public API of commits b95f921, 0161af38, 2de9dd34, 929bcfcd, c48d2730 and ede58a99 still compile.

    Tests/Compatibility/public-names.py MODULE FOLDER             FOLDER: the module's symbol graphs
    Tests/Compatibility/public-names.py MODULE FOLDER --record    adds the module's present API to the record

documentation.sh calls it. Each line of PublicNames.txt has a name and, after a tab, its declaration; names that only b95f921 declared itself
have none, and APITests calls their old forms. These are errors:

- a name or a conformance is missing
- a declaration has changed, other than by more parameters with default values, or by the number in a default duration
- a recorded enum has a new case, or a recorded protocol a new requirement without a default
- a public name, overload or conformance is not in the record

Names that the documentation hides are not checked.
"""
import collections
import json
import pathlib
import re
import sys

RECORD = pathlib.Path(__file__).parent / "PublicNames.txt"
RECORDING = "Tests/Scripts/documentation.sh .build/release --record"
# The old name is a deprecated alias, so its members are found under the new one.
RENAMED = {"ClusterKeyspace": "RedisClusterKeyspace"}
# Attributes, and the names that parameters have inside a function, do not concern callers.
IGNORED_FRAGMENTS = ("attribute", "internalParam")
# Nor does it break a program that a function runs on its caller's actor, or that a protocol inherits a hidden check of its properties' types.
IGNORED_TEXT = r"(nonisolated)?\(nonsending\) |, _Checked\w+Declarations"


def declaration(symbol):
    fragments = [part["spelling"] for part in symbol["declarationFragments"] if part["kind"] not in IGNORED_FRAGMENTS]
    text = re.sub(IGNORED_TEXT, "", "".join(fragments))
    return re.sub(r" (?=:)|^convenience ", "", " ".join(text.split()))


def read_api(folder):
    """Returns all (path, declaration) pairs, those that the module declares itself, and the members that no type may gain."""
    graphs = [json.loads(file.read_text()) for file in sorted(folder.glob("*.symbols.json"))]
    symbols = {symbol["identifier"]["precise"]: symbol for graph in graphs for symbol in graph["symbols"]}
    relations = [relation for graph in graphs for relation in graph["relationships"]]

    def path(identifier):
        return "/".join(symbols[identifier]["pathComponents"])

    pairs = {identifier: (path(identifier), declaration(symbol)) for identifier, symbol in symbols.items()}
    conformances = {
        (path(relation["source"]), ": " + name)
        for relation in relations if relation["kind"] == "conformsTo" and relation["source"] in symbols
        for name in [(path(relation["target"]) if relation["target"] in symbols else relation.get("targetFallback", "")).split(".")[-1]]
        # The compiler adds these by itself, and each version has others.
        if name not in ("", "SendableMetatype", "Copyable", "Escapable", "BitwiseCopyable")
    }
    own = {pair for identifier, pair in pairs.items() if "::SYNTHESIZED::" not in identifier}
    defaults = {relation["target"] for relation in relations if relation["kind"] == "defaultImplementationOf"}
    closed = {path(identifier) for identifier, symbol in symbols.items() if symbol["kind"]["identifier"] == "swift.enum.case"}
    closed |= {path(r["source"]) for r in relations if r["kind"] == "requirementOf" and r["source"] in symbols and r["source"] not in defaults}
    return set(pairs.values()) | conformances, own | conformances, closed


def name_and_labels(path):
    """`Node/get(_:as:)` as its name and its labels."""
    name, _, rest = path.partition("(")
    return name, rest.rstrip(")").split(":")[:-1]


def is_subsequence(older, newer):
    rest = iter(newer)
    return all(item in rest for item in older)


def accepts_old_calls(older, newer, added_parameters):
    older, newer = (re.sub(r"= \.(milli)?seconds\(\d+\)", "= duration", text) for text in (older, newer))
    # A stored property may become a computed one with a setter.
    if not older or newer in (older, older + " { get set }"):
        return True
    old, new = (re.findall(r"\w+|\S", text) for text in (older, newer))
    has_defaults = added_parameters > 0 and new.count("=") - old.count("=") >= added_parameters
    return has_defaults and is_subsequence(old, new) and all(old.count(word) == new.count(word) for word in ("throws", "async"))


def problems(recorded, present, closed):
    by_name = collections.defaultdict(list)
    for path, text in present:
        name, labels = name_and_labels(path)
        by_name[name].append((labels, text))
    for path, older in recorded:
        name, labels = name_and_labels(path)
        candidates = [(newer, text) for newer, text in by_name[name] if is_subsequence(labels, newer)]
        if not candidates:
            yield f"{path} was public and is missing"
        elif not any(accepts_old_calls(older, text, len(newer) - len(labels)) for newer, text in candidates):
            yield f"{path} has changed; it was: {older}"
    paths = {path for path, _ in recorded}
    for path in sorted(closed - paths):
        if path.partition("(")[0].rpartition("/")[0] in paths:
            yield f"{path} is a new case or requirement of a recorded type"


def main(module, folder, *options):
    present, own, closed = read_api(pathlib.Path(folder))
    lines = set(RECORD.read_text().splitlines())
    if options == ("--record",):
        lines -= {f"{module}.{path}" for path, _ in own}
        lines |= {f"{module}.{path}\t{text}" for path, text in own}
        RECORD.write_text("".join(line + "\n" for line in sorted(lines)))
        return 0
    recorded = [line.partition(".")[2].partition("\t")[::2] for line in sorted(lines) if line.startswith(module + ".")]
    aliases = [(old, "") for old in RENAMED if any(path == old for path, _ in recorded)]
    recorded = [(path, text) for path, text in recorded if not (path in RENAMED and text.startswith("typealias "))]
    recorded = aliases + [tuple(re.sub(r"\w+", lambda word: RENAMED.get(word[0], word[0]), part) for part in pair) for pair in recorded]
    found = list(problems(recorded, present, closed)) if recorded else ["* has no record"]
    unlisted = sorted(f"{path} ({text})" for path, text in own if f"{module}.{path}\t{text}" not in lines)
    found += [f"{name} is public, but not recorded. Make it internal, or run: {RECORDING}" for name in unlisted]
    for problem in found:
        print(f"error: {module}.{problem}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
