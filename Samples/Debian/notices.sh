#!/usr/bin/env bash
# Prints the copyright file of the package and of the image: Tern's licence, and the notices of what is linked into tern-server.
# The notices come from the sources that the build fetched.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
nio=$root/.build/plain/checkouts/swift-nio
[ -d "$nio" ] || nio=$root/.build/checkouts/swift-nio
if [ ! -d "$nio" ]; then swift package --package-path "$root" resolve >&2; fi

cat <<'TEXT'
Tern
Copyright 2026 The authors of Tern

Tern is licensed under the Apache License, version 2.0. Its text is in
/usr/share/common-licenses/Apache-2.0.

tern-server contains these libraries, all copyright Apple Inc. and the authors
of their projects, and all under the same licence:

  SwiftNIO                       https://github.com/apple/swift-nio
  Swift Atomics (*)              https://github.com/apple/swift-atomics
  Swift Collections (*)          https://github.com/apple/swift-collections
  Swift's runtime libraries (*)  https://github.com/swiftlang/swift
  Dispatch (*)                   https://github.com/swiftlang/swift-corelibs-libdispatch

(*) with the Runtime Library Exception, https://swift.org/LICENSE.txt
TEXT
for file in NOTICE.txt Sources/CNIOLLHTTP/LICENSE; do
  printf '\n==== swift-nio/%s\n\n' "$file"
  cat "$nio/$file"
done
printf '\n==== swift-nio/Sources/CNIOSHA1/c_nio_sha1.c\n\n'
sed -n '/Copyright (C) 1995/,/\*\//p' "$nio/Sources/CNIOSHA1/c_nio_sha1.c"
