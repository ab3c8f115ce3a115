"""The Swift modules of a planned build, for checks that run another compiler on them."""
import json
import re

# Options of the build that have a value, and matter to the type checker.
VALUED = {"-swift-version", "-enable-upcoming-feature", "-enable-experimental-feature", "-package-name", "-D", "-Xcc", "-Xllvm"}


def planned(build):
    """SwiftPM's command for each module, by name. Modules of plugins are left out."""
    commands = json.loads((build / "description.json").read_text())["swiftCommands"].values()
    return {command["moduleName"]: command for command in commands if "-tool/" not in command["moduleOutputPath"]}


def frontend_arguments(command):
    words, options = iter(command["otherArguments"]), []
    for word in words:
        if word in VALUED:
            options += [word, next(words)]
        elif re.match(r"-D.|-parse-as-library$", word):
            options.append(word)
    if command["isLibrary"]:
        options.append("-parse-as-library")
    return ["-module-name", command["moduleName"], *command["sources"], *options]
