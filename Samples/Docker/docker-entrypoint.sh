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

# The files contain the users' data.
[ "$(umask)" != 0022 ] || umask 0077

# Started as root, as by default: take over the volume and continue as the user redis. Where that is not allowed (--cap-drop ALL), stay root.
# With its path, because busybox has its own setpriv, which cannot do this.
if [ "$(id -u)" = 0 ] && /usr/bin/setpriv --reuid=redis --regid=redis --clear-groups true 2>/dev/null; then
  find . ! -user redis -exec chown redis:redis {} + 2>/dev/null || true
  exec /usr/bin/setpriv --reuid=redis --regid=redis --clear-groups "$@"
fi
exec "$@"
