#!/usr/bin/env bash
# Installs the Debian package in a new Debian, next to Redis's own packages, and checks installation, upgrade, removal and purge; then runs three
# machines with a server and a sentinel each, and kills one. Takes minutes, and downloads Debian.
#
#   Tests/Scripts/debian.sh PACKAGE.deb [DIRECTORY]        DIRECTORY: a Debian by debootstrap, which is created if it is missing
#
# Needs root and debootstrap.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/Samples/setup.sh"
. "$root/Tests/Scripts/containers.sh"
[ $# -ge 1 ] || { sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; exit 1; }
package=$(realpath "$1")
debian=$(realpath -m "${2:-${TMPDIR:-/tmp}/tern-debian}")

broken() { fail "error: the package: $1" "${@:2}"; }
if [ -z "${TERN_CONTAINED:-}" ]; then
  need_packages debootstrap iproute2
  [ -e "$debian/etc/debian_version" ] || debootstrap --variant=minbase bookworm "$debian"
  # in_debian COMMAND…; with offline=--net it has only a loopback interface.
  offline=
  enter='mount --make-rprivate / && mount -t proc proc "$0/proc" && { [ -z "$1" ] || ip link set lo up; } && shift && exec chroot "$0" "$@"'
  in_debian() {
    # shellcheck disable=SC2086
    unshare --mount --pid --fork $offline bash -c "$enter" "$debian" "$offline" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin \
      DEBIAN_FRONTEND=noninteractive http_proxy="${http_proxy:-}" "$@"
  }
  install -m 644 "$package" "$debian/tmp/tern.deb"
  # There is no systemd to start services with.
  printf '#!/bin/sh\nexit 101\n' >"$debian/usr/sbin/policy-rc.d"
  chmod 755 "$debian/usr/sbin/policy-rc.d"

  note "installing beside redis-server"
  in_debian apt-get update -q
  in_debian apt-get purge -y -q tern-server >/dev/null 2>&1 || true
  rm -rf "$debian/var/lib/tern"
  in_debian apt-get install -y -q --no-install-recommends redis-server redis-sentinel redis-tools systemd /tmp/tern.deb
  [ "$(in_debian redis-server --version | cut -c 1-12)" = "Redis server" ] || broken "redis-server is another program now"
  in_debian tern-server --version
  in_debian sh -c 'stat -c "%A %U:%G %n" /etc/tern /etc/tern/* /var/lib/tern'
  [ "$(in_debian systemctl is-enabled tern-server)" = enabled ] || broken "the server would not start at the next boot"
  [ "$(in_debian systemctl is-enabled tern-sentinel || true)" = disabled ] || broken "a sentinel that nobody has configured would start"
  in_debian systemd-analyze verify --man=no tern-server.service tern-sentinel.service >"$debian/tmp/verified" 2>&1 || true
  if grep tern "$debian/tmp/verified"; then broken "systemd finds mistakes in the units"; fi

  note "an upgrade keeps the configuration and the data"
  echo '# mine' >>"$debian/etc/tern/tern.conf"
  offline=--net
  in_debian setpriv --reuid=tern --regid=tern --clear-groups sh -c '
    tern-server /etc/tern/tern.conf --loglevel warning & sleep 2
    redis-cli -p 6380 set kept yes && redis-cli -p 6380 config set timeout 77 && redis-cli -p 6380 config rewrite && redis-cli -p 6380 shutdown; wait'
  offline=
  in_debian dpkg -i --force-confold /tmp/tern.deb
  grep -qx '# mine' "$debian/etc/tern/tern.conf" && grep -qx 'timeout 77' "$debian/etc/tern/tern.conf" || broken "the configuration is lost"
  [ -s "$debian/var/lib/tern/dump.rdb" ] || broken "the data are lost"

  note "removal and purge keep the data"
  in_debian apt-get remove -y -q tern-server
  [ -s "$debian/var/lib/tern/dump.rdb" ] && [ -f "$debian/etc/tern/tern.conf" ] || broken "removal loses data or configuration"
  in_debian apt-get purge -y -q tern-server
  [ -s "$debian/var/lib/tern/dump.rdb" ] || broken "purge loses the data"
  [ ! -e "$debian/etc/tern" ] || broken "purge leaves /etc/tern"
  in_debian apt-get install -y -q --no-install-recommends /tmp/tern.deb
  contained "$package" "$debian"
fi

work=$(mktemp -d "${TMPDIR:-/tmp}/tern-debian-test.XXXXXX")
begin_network "$work/network"
finish() {
  local status=$?
  end_network
  if [ "$status" = 0 ]; then rm -rf "$work"; else tail -n 5 "$work"/network/logs/* >&2; fi
}
trap finish EXIT
note "three machines, each with a server and a sentinel"
ask() { inside_of "$1" redis-cli -p "$2" "${@:3}"; }
for i in 0 1 2; do
  mkdir -p "$work/$i/etc" "$work/$i/lib"
  cp "$debian"/etc/tern/*.conf "$work/$i/etc/"
  # What the comments in the files say.
  sed -i "s/^bind .*/bind 127.0.0.1 -::1 host-$i/; s/^# masterauth.*//" "$work/$i/etc/tern.conf"
  printf '%s\n' 'requirepass password' 'masterauth password' "replica-announce-ip host-$i" >>"$work/$i/etc/tern.conf"
  [ $i = 0 ] || echo 'replicaof host-0 6380' >>"$work/$i/etc/tern.conf"
  sed -i "s/127.0.0.1 6380/host-0 6380/; s/^# sentinel auth-pass.*/sentinel auth-pass mymaster password/" "$work/$i/etc/sentinel.conf"
  printf '%s\n' 'sentinel announce-hostnames yes' "sentinel announce-ip host-$i" >>"$work/$i/etc/sentinel.conf"
  chown -R 0:"$(stat -c %g "$debian/var/lib/tern")" "$work/$i/etc"
  chown "$(stat -c %u:%g "$debian/var/lib/tern")" "$work/$i/lib"
  chmod 640 "$work/$i"/etc/*
  start host-$i "$debian" -v "$work/$i/etc:/etc/tern" -v "$work/$i/lib:/var/lib/tern" setpriv --reuid=tern --regid=tern --clear-groups \
    sh -c "$(sed -n 's/^ExecStart=//p' "$root/Samples/Debian/tern-sentinel.service") & exec $(sed -n 's/^ExecStart=//p' "$root/Samples/Debian/tern-server.service")"
done
is_up() { ask "$1" 6380 --no-auth-warning -a password info replication | tr -d '\r' | grep -qx 'master_link_status:up'; }
eventually 30 is_up host-1
eventually 30 is_up host-2
knows_all() { [ "$(ask "$1" 26380 sentinel master mymaster | grep -A 1 -x -e num-slaves -e num-other-sentinels | grep -cx 2)" = 2 ]; }
for i in 0 1 2; do eventually 30 knows_all host-$i; done
ask host-0 6380 --no-auth-warning -a password incr counter
end host-0 KILL
moved() { local now; now=$(ask host-1 26380 sentinel get-master-addr-by-name mymaster | head -n 1) && [ "$now" != host-0 ] && [ -n "$now" ]; }
eventually 60 moved
primary=$(ask host-1 26380 sentinel get-master-addr-by-name mymaster | head -n 1)
echo "host-0 is gone; on $primary:"
ask "$primary" 6380 --no-auth-warning -a password keys '*' | tee "$work/keys"
grep -qx counter "$work/keys" || broken "counter is not on the new master"
note "the package works"
