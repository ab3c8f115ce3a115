# Sourced by the scripts that build Tern: installs missing packages on Debian, Ubuntu and macOS, and builds programs.
# They must work with the bash 3.2 and the BSD tools of macOS.

swift_minimum=6.2
swift_page=https://www.swift.org/install/

tern_root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# Minutes and seconds since the first script began.
export TERN_BEGAN=${TERN_BEGAN:-$(date +%s)}
minutes() { printf '%2d:%02d' $(($1 / 60)) $(($1 % 60)); }
elapsed() { minutes $(($(date +%s) - TERN_BEGAN)); }
note() { printf '%s  == %s\n' "$(elapsed)" "$*"; }
fail() {
  printf '%s\n' "$@" >&2
  exit 1
}

# answer_help ARGUMENT SCRIPT: if the argument asks for help, prints the comment at the head of the script, and exits.
answer_help() {
  case ${1:-} in -h | --help) ;; *) return 0 ;; esac
  sed -n '2,/^set /s/^# \{0,1\}//p' "$2"
  exit 0
}

# require_port VARIABLE: fails if that variable is set, but is not a port. Arithmetic would take a word for 0.
require_port() {
  local value=${!1:-}
  [ -n "$value" ] || return 0
  [[ $value =~ ^[1-9][0-9]{0,4}$ ]] && [ "$value" -le 65535 ] ||
    fail "$1 must be a number from 1 to 65535, not '$value'."
}

is_macos() { [ "$(uname -s)" = Darwin ]; }

# is_at_least VERSION MINIMUM
is_at_least() { [ "$(printf '%s\n%s\n' "$2" "$1" | sort -t . -n -k 1,1 -k 2,2 -k 3,3 | head -n 1)" = "$2" ]; }

# time_limited SECONDS COMMAND…: macOS has no `timeout`.
time_limited() {
  if command -v timeout >/dev/null 2>&1; then timeout --foreground --kill-after=10 "$@"; else perl -e 'alarm shift; exec @ARGV or die' "$@"; fi
}

# A Swift toolchain of version $swift_minimum or later, in PATH or where swiftly puts it.
# Sets `swift_version`.
need_swift() {
  local candidate version
  if ! command -v swift >/dev/null 2>&1; then
    for candidate in "${SWIFTLY_BIN_DIR:-}" "$HOME/.local/share/swiftly/bin" "$HOME/.swiftly/bin"; do
      if [ -n "$candidate" ] && [ -x "$candidate/swift" ]; then
        PATH="$candidate:$PATH"
        break
      fi
    done
  fi
  command -v swift >/dev/null 2>&1 ||
    fail "Swift is missing. Install version $swift_minimum or later from $swift_page," \
      "put its 'swift' in PATH, and start this script again."
  version=$(swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9][0-9.]*\).*/\1/p' | head -n 1)
  [ -n "$version" ] || fail "'$(command -v swift)' does not report its version; this package needs Swift $swift_minimum or later ($swift_page)."
  if ! is_at_least "$version" "$swift_minimum"; then
    fail "Swift $version is too old. Install version $swift_minimum or later from $swift_page"
  fi
  swift_version=$version
}

is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

# Decided now, since the script that a command reads will replace its standard input. Without a terminal, sudo must not ask for a password.
sudo_command=(sudo -n)
[ -t 0 ] && sudo_command=(sudo)

as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
  else
    "${sudo_command[@]}" "$@"
  fi
}

# Takes Debian's names. Those that are not listed come with macOS, or are not used there.
need_formulae() {
  local package formula
  for package in "$@"; do
    case $package in
      liblz4-dev) formula=lz4 ;;
      pkg-config) formula=pkgconf ;;
      redis-*) formula=redis ;;
      libssl-dev) formula=openssl@3 ;;
      python3-venv) formula=python ;;
      *) continue ;;
    esac
    command -v brew >/dev/null 2>&1 || fail "Homebrew is missing, which installs $formula. See https://brew.sh"
    [ ! -d "$(brew --prefix)/opt/$formula" ] || continue
    note "installing $formula with Homebrew"
    brew install "$formula" </dev/null || fail "'brew install $formula' failed."
  done
}

# need_packages PACKAGE…: installs missing packages without starting their services.
need_packages() {
  local package missing=() status=0
  if is_macos; then
    need_formulae "$@"
    return
  fi
  if ! command -v dpkg-query >/dev/null 2>&1 || ! command -v apt-get >/dev/null 2>&1; then
    note "this is not Debian or Ubuntu; make sure that you have the equivalents of: $*"
    return 0
  fi
  for package in "$@"; do
    is_installed "$package" || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" != 0 ] && ! command -v sudo >/dev/null 2>&1; then
    fail "These packages are missing, and there is no sudo. Install them as root:" "  apt-get install ${missing[*]}"
  fi
  note "installing missing system packages: ${missing[*]}$([ "$(id -u)" = 0 ] || echo ' (with sudo)')"
  # A separate shell, whose trap always removes the temporary file.
  as_root bash -s -- "${missing[@]}" <<'ROOT' || status=$?
set -u
export DEBIAN_FRONTEND=noninteractive
# Debian starts services of new packages unless this file forbids it. redis-server would take port 6379.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  trap 'exit 130' INT TERM HUP
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod 755 "$policy"
fi
# A new system has no lists of packages yet. If they are merely old, the second attempt helps.
apt-get install --simulate "$@" >/dev/null 2>&1 || apt-get update -q </dev/null
apt-get install -y -q --no-install-recommends "$@" </dev/null ||
  { apt-get update -q </dev/null && apt-get install -y -q --no-install-recommends "$@" </dev/null; } || exit 1
for package in "$@"; do
  case $package in redis-server | redis-sentinel)
    # Do not start it at the next boot either. A Redis that was installed before is not changed.
    if [ -d /run/systemd/system ]; then systemctl disable --now --quiet "$package.service" || true; fi ;;
  esac
done
ROOT
  [ "$status" = 0 ] || fail "installing ${missing[*]} failed. To install them yourself, as root:" "  apt-get install ${missing[*]}"
}

# Every build needs liblz4, pkg-config to find it, and git to fetch the dependencies.
need_build_packages() { need_packages liblz4-dev pkg-config git ca-certificates; }

# The programs of run-cluster.sh. Tests/run.sh builds them too, in the same folder.
cluster_sample=(ThreeNodeCluster SampleNode SampleSentinel tern-server Counter)

# build_programs CONFIGURATION PROGRAM…: a plain `debug` or `release` build of these and nothing else. Sets `binaries` to their folder. Shows
# the progress, and the compiler's output only if the build fails.
#
# It has a folder of its own, since SwiftPM removes the packages that a build does not need.
build_programs() { TERN_TARGETS="${*:2}" build_package "$tern_root" "$tern_root/.build/plain" "$1" "${*:2}"; }

# build_package PACKAGE FOLDER CONFIGURATION NAME [OPTION…]: builds any package in that way, into FOLDER.
build_package() {
  local log status=0 configuration=$3 options=(-debug-info-format none "${@:5}")
  # Compiling each module as a whole takes 0.6 of the processor time. A release build does so anyway.
  [ "$configuration" != debug ] ||
    options+=(-Xswiftc -whole-module-optimization -Xswiftc -no-emit-module-separately-wmo -Xswiftc -num-threads -Xswiftc 2)
  # SwiftPM finds tests by their index, so a debug build that tests share must have one. The system's modules need none.
  [ "$configuration" != debug ] || options+=(-Xswiftc -index-ignore-system-modules)
  note "building $4 ($configuration)"
  log=$(mktemp)
  env -u TERN_BEGAN -u TERN_PHASES -u TERN_INVARIANT_LOG swift build --package-path "$1" --scratch-path "$2" \
    -c "$configuration" "${options[@]}" 2>&1 | tee "$log" | show_progress || status=$?
  [ "$status" = 0 ] || cat "$log" >&2
  # .ci/run looks for warnings there.
  if [ -d "$2" ]; then mv "$log" "$2/build.log"; else rm -f "$log"; fi
  [ "$status" = 0 ] || fail "The build failed."
  binaries=$2/$configuration
}

# Reads SwiftPM's output, and prints the module that it has named last, every 20 seconds. Its own count of steps grows during the build.
show_progress() {
  local line status began printed=$SECONDS stage="fetching packages"
  while :; do
    status=0 began=$SECONDS line=
    IFS= read -r -t 10 line || status=$?
    # bash 3.2 reports a timeout as the end of the input, so the time must tell them apart.
    [ "$status" = 0 ] || [ $((SECONDS - began)) -ge 9 ] || return 0
    case $line in
      "Building for"*) stage=compiling ;;
      *"] Compiling "*) line=${line#*] Compiling } && stage="compiling; the latest module was ${line%% *}" ;;
    esac
    [ $((SECONDS - printed)) -ge 20 ] || continue
    printed=$SECONDS
    printf '%s  %s\n' "$(elapsed)" "$stage"
  done
}

# Creates a Python environment in $1, with redis-py and the other libraries that the tests use.
need_python_client() {
  local folder=$1
  need_packages python3 python3-venv
  command -v python3 >/dev/null 2>&1 || fail "python3 is missing; the tests use Redis's Python client."
  if ! "$folder/bin/python" -c 'import redis, hiredis, bullmq, celery, channels_redis, packaging' >/dev/null 2>&1; then
    note "installing redis-py, and libraries that send scripts, in $folder"
    python3 -m venv "$folder" && "$folder/bin/python" -m pip install -q --disable-pip-version-check 'redis>=5.1,<9' 'hiredis>=3,<4' \
      'bullmq>=3,<4' 'celery>=5.5,<6' packaging 'channels-redis>=4.2,<5' ||
      fail "installing redis-py failed. To install it yourself:" \
        "  python3 -m venv $folder && $folder/bin/python -m pip install redis hiredis bullmq celery channels-redis"
  fi
}
