#!/bin/bash
# A longer run of LuaTests' random programs, which are compared with lua5.1, and of valid programs with random changes.
#
#   Tests/Scripts/lua.sh [ROUNDS [FIRST SEED]]
#
# A round is 300 programs and 1500 changed ones; the default makes 100 000 changes.
set -eu
cd "$(dirname "$0")/../.."
TERN_LUA_ROUNDS="${1:-67}" TERN_LUA_SEED="${2:-1}" Tests/run.sh --filter LuaTests.RandomProgramTests
