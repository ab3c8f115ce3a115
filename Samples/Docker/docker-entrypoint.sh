#!/bin/sh
# Process 1 of the image: becomes the program that `docker run` names, or tern-server if only options or a configuration file are given.
set -e

case ${1:-} in
  '' | -* | *.conf) set -- tern-server "$@" ;;
esac

case $1 in
  tern-server | redis-server | tern-sentinel | redis-sentinel) ;;
  *) exec "$@" ;;
esac

# With its path, because busybox has its own setpriv, which cannot do this.
as_redis='/usr/bin/setpriv --reuid=redis --regid=redis --clear-groups'

# Started as root, as by default, the server continues as the user redis. Where that is not allowed (--cap-drop ALL),
# it stays root.
[ "$(id -u)" = 0 ] && $as_redis true 2>/dev/null || exec "$@"

# The volume may be a folder of the host with other files in it, so only the server's own change their owner.
[ "$(stat -c %U .)" = redis ] || chown redis:redis . 2>/dev/null || true
for own in ./*.rdb ./*.rdb.* ./*.aof ./*.aof.* ./appendonlydir* ./tern-aside ./tern-*.role ./tern-*.member \
  ./tern-*.state ./tern-quorum.* ./.*.lock ./*.acl; do
  find "$own" ! -user redis -exec chown -h redis:redis {} + 2>/dev/null || true
done

program=$1
file=${2:-}
case $file in
  '' | -*) exec $as_redis "$@" ;;
esac

# A sentinel saves its state by replacing its configuration file, so it must write to the file's folder, too. A folder
# with other files than configurations is not ours; the state then goes to /data, as with a read-only mount.
case "$program $* " in
  *-sentinel\ *)
    folder=$(dirname "$file")
    if [ -f "$file" ] && [ -z "$(find "$folder/" -mindepth 1 -maxdepth 1 ! -name '*.conf' ! -name 'temp-*')" ] &&
      ! { $as_redis test -w "$file" && $as_redis test -w "$folder"; }; then
      { chgrp redis "$file" "$folder" && chmod g+rw "$file" && chmod g+rwx "$folder"; } 2>/dev/null || true
    fi ;;
esac

# A file that only its owner may read, as with mode 600, is opened here, and read from standard input.
if [ -f "$file" ] && [ -r "$file" ] && ! $as_redis test -r "$file"; then
  shift 2
  exec $as_redis "$program" - "$@" <"$file"
fi
exec $as_redis "$@"
