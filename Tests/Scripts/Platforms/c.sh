#!/usr/bin/env bash
# Compiles Tern's C, which has all differences between systems, for each platform. Nothing is linked or run. The compiler is the clang of the
# Zig project, which comes with the C headers of all of them. Then checks the memory orderings on a model of arm64.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../../Samples/setup.sh"
cd "$tern_root"

need_packages python3 python3-venv
python=.build/zig/bin/python
"$python" -c 'import ziglang' 2>/dev/null ||
  { python3 -m venv .build/zig && "$python" -m pip install -q --disable-pip-version-check ziglang==0.15.2; }
zig=$("$python" -c 'import os, ziglang; print(os.path.dirname(ziglang.__file__))')/zig
export ZIG_GLOBAL_CACHE_DIR=$tern_root/.build/zig/cache ZIG_LOCAL_CACHE_DIR=$tern_root/.build/zig/cache

for target in aarch64-macos.15.0 x86_64-macos.15.0 aarch64-linux-gnu.2.35 x86_64-linux-musl aarch64-linux-musl; do
  for file in Sources/Support/CTern/*.c Sources/Runtime/TLS/Loader/*.c Sources/Search/Vectors/Kernels/*.c; do
    "$zig" cc -target "$target" -Wall -Werror -fno-sanitize=all -I "$(dirname "$file")/include" -c "$file" -o .build/zig/object.o ||
      fail "error: $file does not compile for $target"
  done
  echo "the C compiles for $target"
done
python3 Tests/Scripts/Platforms/memory-order.py
