# Sourced by install.sh: volumes, users and files as they are found in practice. Each mistake must be named in the log, and no data may be lost.

says() { log_of "$1" | grep -qF -- "$2"; }
# refuses NAME TEXT: the server ends, and its last lines contain the text.
refuses() {
  local code=0
  wait "${outer[$1]}" || code=$?
  unset "pids[$1]" "outer[$1]"
  [ "$code" = 1 ] && says "$1" "$2" || broken "$1: status $code, and not '$2' in its log:" "$(log_of "$1" | tail -n 5)"
  log_of "$1" | grep . | tail -n 1 | sed 's/^[0-9]*:[A-Z] .\{24\} [#*] //; s/^/  /'
}
volume() { mkdir -p "$work/$1" && chmod 755 "$work/$1" && echo "$work/$1:/data"; }
run() { start "$1" "$work/server" "${@:2}"; }

note "what goes wrong with volumes, users and files"
run foreign -u 1000:1000 -v "$(volume foreign)" docker-entrypoint.sh
refuses foreign "belongs to user 0, and this process runs as user 1000"

run version docker-entrypoint.sh --version
wait "${outer[version]}" && says version "Tern server v=" || broken "--version fails" "$(log_of version)"
unset "pids[version]" "outer[version]"

run shell -v "$(volume shell)" docker-entrypoint.sh sh -c 'exec redis-server --save ""'
eventually 20 inside_of shell tern-health
ask shell 'config get protected-mode' | grep -qx yes || broken "the image's server is not in protected mode"
end shell TERM

for file in compose.yaml compose.quorum.yaml; do
  [ "$(grep -c '^ *build:' "$samples/$file")" = 2 ] && ! sed '/^services:/,$d' "$samples/$file" | grep -q '^ *build:' ||
    broken "in $file, one service must build the server's image, and one the client's"
done

run first -v "$(volume shared)" docker-entrypoint.sh
eventually 20 inside_of first tern-health
run second -v "$(volume shared)" docker-entrypoint.sh --port 7000
refuses second "/data/appendonlydir/appendonly.aof is in use by the process with pid 1 on host first"
ask first 'set kept yes' >/dev/null
end first TERM

run file -v "$(volume shared)" docker-entrypoint.sh --dir /etc/passwd
refuses file "Not a directory"

echo 'requirepass secret' >"$work/secret.conf"
chmod 600 "$work/secret.conf"
run unreadable -u 999:999 -v "$work/secret.conf:/etc/redis.conf" docker-entrypoint.sh tern-server /etc/redis.conf
refuses unreadable "can't open config file '/etc/redis.conf': Permission denied (it belongs to user 0"

mkdir -p "$work/project"
touch "$work/project/notes.txt"
run private -v "$(volume project)" -v "$work/secret.conf:/etc/redis.conf:ro" docker-entrypoint.sh /etc/redis.conf
eventually 20 says private "Ready to accept connections"
ask private ping | grep -q NOAUTH || broken "a configuration with mode 600 was not read" "$(log_of private)"
end private TERM
[ "$(stat -c %u "$work/project/notes.txt")" = 0 ] || broken "the image has taken a file that is not the server's"

mkdir -p "$work/watcher"
echo 'sentinel monitor mymaster 127.0.0.1 6379 2' >"$work/watcher/sentinel.conf"
chmod 600 "$work/watcher/sentinel.conf"
run watcher -v "$(volume unused)" -v "$work/watcher:/etc/redis" docker-entrypoint.sh redis-sentinel \
  /etc/redis/sentinel.conf
eventually 20 grep -q 'sentinel myid' "$work/watcher/sentinel.conf"
end watcher TERM

mkdir -p "$work/full" "$work/config"
mount -t tmpfs -o size=4m tmpfs "$work/full"
echo 'appendonly yes' >"$work/config/redis.conf"
run full -v "$work/full:/data" -v "$work/config:/etc/redis:ro" docker-entrypoint.sh /etc/redis/redis.conf
eventually 20 inside_of full tern-health
ask full 'set kept yes' >/dev/null
inside_of full sh -c 'i=0; while [ $i -lt 100 ]; do i=$((i + 1)); echo "set filler:$i $(head -c 60000 /dev/zero | tr "\0" x)"; done | redis-cli' >"$work/replies" || true
refuses_writes() { grep MISCONF <<<"$(ask full 'set b 1')"; }
eventually 20 refuses_writes
ask full 'get kept' | grep -qx yes || broken "a full disk: the data can't be read"
says full "No space left on device" || broken "a full disk is not in the log" "$(log_of full | tail -n 5)"
ask full 'config rewrite' | grep -F 'its directory must be writable' | sed 's/^/  /' || broken "CONFIG REWRITE does not say what is wrong"
end full KILL
mount -o remount,size=64m "$work/full"
run full -v "$work/full:/data" -v "$work/config:/etc/redis:ro" docker-entrypoint.sh /etc/redis/redis.conf
eventually 20 inside_of full tern-health
ask full 'get kept' | grep -qx yes || broken "after a full disk the data are lost"
end full TERM
umount "$work/full"

# As with `docker run --memory 256m`.
mkdir -p "$work/sys/fs/cgroup"
echo 268435456 >"$work/sys/fs/cgroup/memory.max"
echo 1000000 >"$work/sys/fs/cgroup/memory.current"
run limited -v "$(volume limited)" -v "$work/sys:/sys:ro" docker-entrypoint.sh
eventually 20 inside_of limited tern-health
says limited "the data may take 170.67M" || broken "the memory limit is not in the log" "$(log_of limited)"
ask limited 'info memory' | tr -d '\r' | grep -x total_system_memory:268435456 | sed 's/^/  /' || broken "INFO does not know the memory limit"
end limited TERM
