#!/usr/bin/env bash
# Assembles the root file system of a container image: programs, the libraries that they need, a shell, and what they expect in /etc.
# The Dockerfile calls this in its build stage, and Tests/Scripts/install.sh without a container engine.
#
#   Samples/Docker/image-root.sh DIRECTORY PROGRAM…
#
# With tern-server come its links with Redis's names, redis-cli, rclone, the entrypoint and the health check.
# Needs Debian's or Ubuntu's packages busybox-static, binutils, ca-certificates, libssl3, libstemmer0d, rclone, redis-tools and util-linux.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
[ $# -ge 2 ] || { sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 1; }
root=$1
shift
if [ -e "$root" ]; then
  echo "$root exists already" >&2
  exit 1
fi

mkdir -p "$root"/{data,dev,etc/ssl/certs,proc,run,sys,tmp,usr/bin,usr/lib,usr/lib64,usr/local/bin,usr/share/doc}
for folder in bin lib lib64; do ln -s "usr/$folder" "$root/$folder"; done
ln -s usr/bin "$root/sbin"
chmod 1777 "$root/tmp"
origins=$(mktemp)
trap 'rm -f "$origins"' EXIT

# copy FILE [DESTINATION]: with the libraries that it needs, each where the dynamic linker will look for it.
copy() {
  local file=$1 library
  install -D -m 755 "$file" "$root${2:-$file}"
  echo "$file" >>"$origins"
  # A static program has none, and ldd then fails.
  { ldd "$file" 2>/dev/null || true; } | awk '$2 == "=>" && $3 ~ "^/" { print $3 } $1 ~ "^/" { print $1 }' | while read -r library; do
    [ -e "$root$library" ] && continue
    install -D -m 755 "$library" "$root$library"
    echo "$library" >>"$origins"
  done
}

for program in "$@"; do
  name=$(basename "$program")
  copy "$program" "/usr/local/bin/$name"
  strip "$root/usr/local/bin/$name"
  [ "$name" = tern-server ] || continue
  for link in tern-sentinel redis-server redis-sentinel redis-check-rdb redis-check-aof; do ln -s tern-server "$root/usr/local/bin/$link"; done
  copy "$(command -v redis-cli)" /usr/local/bin/redis-cli
  copy "$(command -v rclone)" /usr/bin/rclone
  # The server loads these only when it needs them, so ldd does not list them.
  for loaded in libssl.so.3 libstemmer.so.0d; do
    copy "$(PATH=$PATH:/sbin ldconfig -p | awk -v name=$loaded '$1 == name && !found++ { print $NF }')"
  done
  # OpenSSL looks for the system's authorities in /usr/lib/ssl.
  mkdir -p "$root/usr/lib/ssl"
  ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"
  copy "$(command -v setpriv)" /usr/bin/setpriv
  install -m 755 "$here/docker-entrypoint.sh" "$here/tern-health" "$root/usr/local/bin/"
done

copy "$(command -v busybox)" /usr/bin/busybox
"$root/usr/bin/busybox" --list | while read -r applet; do
  [ -e "$root/usr/bin/$applet" ] || ln -s busybox "$root/usr/bin/$applet"
done

cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"
# The numbers are those of Redis's own image, so that its volumes fit.
printf '%s\n' 'root:x:0:0:root:/:/bin/sh' 'redis:x:999:999:redis:/data:/bin/sh' 'nobody:x:65534:65534:nobody:/:/bin/false' >"$root/etc/passwd"
printf '%s\n' 'root:x:0:' 'redis:x:999:' 'nogroup:x:65534:' >"$root/etc/group"
echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
# The container engine mounts its own files over these.
touch "$root"/etc/{hosts,hostname,resolv.conf}
chown 999:999 "$root/data" 2>/dev/null || true

# The licences of the copied files.
sort -u "$origins" | while read -r file; do
  package=$(dpkg-query -S "$file" 2>/dev/null || dpkg-query -S "$(realpath "$file")" 2>/dev/null || dpkg-query -S "/usr$file" 2>/dev/null || true)
  package=${package%%:*}
  if [ -n "$package" ] && [ -f "/usr/share/doc/$package/copyright" ]; then
    install -D -m 644 "/usr/share/doc/$package/copyright" "$root/usr/share/doc/$package/copyright"
  fi
done
install -D -m 644 "$here/../../LICENSE" "$root/usr/share/common-licenses/Apache-2.0"
mkdir -p "$root/usr/share/doc/tern"
"$here/../Debian/notices.sh" >"$root/usr/share/doc/tern/copyright"
du -sm "$root" | awk '{ print "image: " $1 " MB" }'
