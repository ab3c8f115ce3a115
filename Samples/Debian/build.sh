#!/usr/bin/env bash
# Builds the Debian package of tern-server, for Debian 12, Ubuntu 24.04 and later:
#
#   Samples/Debian/build.sh [DIRECTORY [PROGRAM]]
#   sudo apt install ./tern-server_*.deb
#
# DIRECTORY gets the package, the current one unless given. PROGRAM is a tern-server that is built already. A package runs on the distribution
# that built it and on later ones.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
. "$root/Samples/setup.sh"
answer_help "${1:-}" "$tern_root/Samples/Debian/build.sh"
output=$(cd "${1:-.}" && pwd)
program=${2:-}
need_packages binutils dpkg-dev redis-tools
if [ -z "$program" ]; then
  need_swift
  need_build_packages
  build_programs release tern-server
  program=$binaries/tern-server
fi
program=$(realpath "$program")
version=$(sed -n 's/.*static let current = "\(.*\)"/\1/p' "$root/Sources/Runtime/Node/TernVersion.swift")
architecture=$(dpkg --print-architecture)

work=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill -KILL "$server" 2>/dev/null || true; rm -rf "$work"' EXIT
package=$work/package
mkdir -p "$package"/{DEBIAN,etc/tern,usr/bin,usr/lib/tern,usr/lib/systemd/system,usr/share/{bash-completion/completions,doc/tern-server,man/man1}}

install -m 755 "$program" "$package/usr/bin/tern-server"
install -m 755 "$here/tern-demo" "$package/usr/bin/"
strip "$package/usr/bin/tern-server"
for name in sentinel check-rdb check-aof; do ln -s tern-server "$package/usr/bin/tern-$name"; done
# Under other names than Redis's in the PATH, so that both can be installed.
for name in server sentinel check-rdb check-aof; do ln -s ../../bin/tern-server "$package/usr/lib/tern/redis-$name"; done

install -m 644 "$here"/{tern,sentinel}.conf "$package/etc/tern/"
install -m 644 "$here"/tern-{server,sentinel}.service "$package/usr/lib/systemd/system/"
for page in tern-server tern-check-rdb tern-demo; do
  sed "s/@VERSION@/$version/" "$here/$page.1" | gzip -9n >"$package/usr/share/man/man1/$page.1.gz"
done
ln -s tern-server.1.gz "$package/usr/share/man/man1/tern-sentinel.1.gz"
ln -s tern-check-rdb.1.gz "$package/usr/share/man/man1/tern-check-aof.1.gz"
"$here/notices.sh" >"$package/usr/share/doc/tern-server/copyright"
date=$(git -C "$root" log -1 --format=%cD 2>/dev/null || date -R)
maintainer="${DEBFULLNAME:-The authors of Tern} <${DEBEMAIL:-tern@example.com}>"
printf 'tern-server (%s) stable; urgency=medium\n\n  * See the tag %s of the repository.\n\n -- %s  %s\n' \
  "$version" "$version" "$maintainer" "$date" | gzip -9n >"$package/usr/share/doc/tern-server/changelog.gz"

# The completion knows the directives that this program has.
mkdir "$work/run"
"$program" --port 0 --unixsocket "$work/run/socket" --dir "$work/run" --save '' >"$work/run/log" 2>&1 &
server=$!
deadline=$((SECONDS + 30))
until redis-cli -s "$work/run/socket" ping >/dev/null 2>&1; do
  if ! kill -0 "$server" 2>/dev/null || [ "$SECONDS" -ge "$deadline" ]; then fail "$program does not start:" "$(cat "$work/run/log")"; fi
  sleep 0.1
done
directives=$(redis-cli -s "$work/run/socket" config get '*' | sed -n '1~2s/^/--/p' | sort -u | tr '\n' ' ')
kill "$server"
wait "$server" || true
server=
sed "s/@DIRECTIVES@/${directives% }/" "$here/completion.bash" >"$package/usr/share/bash-completion/completions/tern-server"
ln -s tern-server "$package/usr/share/bash-completion/completions/tern-sentinel"

# dpkg-shlibdeps looks for this file.
mkdir "$work/debian"
printf 'Source: tern-server\n\nPackage: tern-server\nArchitecture: any\n' >"$work/debian/control"
libraries=$(cd "$work" && dpkg-shlibdeps --ignore-missing-info -O "$program" 2>/dev/null | sed -n 's/^shlibs:Depends=//p')
cat >"$package/DEBIAN/control" <<CONTROL
Package: tern-server
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk --exclude=DEBIAN "$package" | cut -f 1)
Depends: ${libraries:+$libraries, }libssl3 | libssl3t64, libstemmer0d, passwd
Recommends: redis-tools
Section: database
Priority: optional
Description: data store for Redis clients, with replication and failover
 tern-server replaces redis-server and redis-sentinel: it speaks their protocol
 and reads their configuration and data files. It can be installed next to
 them, and listens on port 6380 by default.
CONTROL
printf '%s\n' /etc/tern/tern.conf /etc/tern/sentinel.conf >"$package/DEBIAN/conffiles"
install -m 755 "$here"/{postinst,prerm,postrm} "$package/DEBIAN/"
(cd "$package" && find usr -type f -print0 | sort -z | xargs -0 md5sum) >"$package/DEBIAN/md5sums"
chmod -R go-w "$package"

file=$output/tern-server_${version}_$architecture.deb
dpkg-deb --root-owner-group --build "$package" "$file" >/dev/null
note "built $file ($(du -h "$file" | cut -f 1))"
