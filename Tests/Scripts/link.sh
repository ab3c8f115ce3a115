#!/usr/bin/env bash
# The linker of the test build (build.sh): passes the objects of Tern's modules before all others.
#
# Many modules contain the same helpers and specializations, such as the one that allocates an [UInt8], and the linker keeps the first copy.
# SwiftPM sorts objects by name, so hot code would call the unoptimized copy of Atomics or Logging.
# For the same reason, the names of Tern's unoptimized modules sort after TernFormats.
# TERN_LINKER names a linker for another processor.
arguments=("$@") leading=() ours=() others=()
# A long list comes in a file, with quotes.
if [[ $# = 1 && $1 == @* ]]; then mapfile -d '' arguments < <(xargs -a "${1#@}" printf '%s\0'); fi
for argument in "${arguments[@]}"; do
  if [[ $argument =~ /Tern[A-Za-z]*\.build/[^/]*\.o$ ]]; then
    ours+=("$argument")
  elif [[ ${#ours[@]}${#others[@]} != 00 || $argument =~ \.build/[^/]*\.o$ ]]; then
    others+=("$argument")
  else
    leading+=("$argument")
  fi
done
exec "${TERN_LINKER:-$(command -v ld.gold || command -v ld)}" "${leading[@]}" "${ours[@]}" "${others[@]}"
