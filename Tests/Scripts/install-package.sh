# Sourced by install.sh: builds the Debian package, unpacks it next to a C library and a shell, and starts its service as systemd does.
# Tests/Scripts/debian.sh installs it in a whole Debian.

note "the Debian package"
DPKG_DEB_COMPRESSOR_LEVEL=1 "$root/Samples/Debian/build.sh" "$work" "$binaries/tern-server"
deb=$(echo "$work"/tern-server_*.deb)
cp -a "$work/server" "$work/debian"
rm "$work"/debian/usr/local/bin/tern-*
dpkg-deb -x "$deb" "$work/debian"
mkdir -p "$work/debian/var/lib/tern"

for tree in server/usr/share/doc/tern debian/usr/share/doc/tern-server; do
  grep -q 'The SwiftNIO Project' "$work/$tree/copyright" || broken "$tree/copyright lacks the notices of the dependencies"
done

# No file of the package may be a file of Redis's packages.
dpkg-deb --fsys-tarfile "$deb" | tar t | sed -n 's/^\.\(.*[^/]\)$/\1/p' | sort >"$work/ours"
dpkg -L redis-tools redis-server redis-sentinel 2>/dev/null | sort -u | comm -12 - "$work/ours" >"$work/both"
[ ! -s "$work/both" ] || broken "these files belong to a package of Redis, too:" "$(cat "$work/both")"

mkdir -p "$work/run" "$work/state"
python3 -c 'if True:
  import socket, sys
  notified = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
  notified.bind(sys.argv[1])
  while True: print(notified.recv(4096).decode(), flush=True)' "$work/run/notify" >"$work/notified" &
listener=$!
eventually 10 test -S "$work/run/notify"
command=$(sed -n 's/^ExecStart=//p' "$root/Samples/Debian/tern-server.service")
# shellcheck disable=SC2086 # The unit's words.
start service "$work/debian" -v "$work/run:/run" -v "$work/state:/var/lib/tern" env NOTIFY_SOCKET=/run/notify $command
eventually 30 grep -qx READY=1 "$work/notified"
[ "$(inside_of service redis-cli -p 6380 ping)" = PONG ] || broken "the service does not answer"
end service TERM
kill "$listener"
[ "$status" = 0 ] || broken "the service has status $status" "$(log_of service)"
for name in server sentinel check-rdb check-aof; do
  [ -x "$work/debian/usr/lib/tern/redis-$name" ] || broken "redis-$name leads nowhere"
done

complete_words() {
  # shellcheck disable=SC1091,SC2034
  . "$work/debian/usr/share/bash-completion/completions/tern-server"
  COMP_WORDS=(tern-server "$1")
  COMP_CWORD=1
  _tern_server
  printf '%s\n' "${COMPREPLY[@]}"
}
(complete_words --append) | grep -qx -- --appendonly || broken "the completion does not know --appendonly"
