# shellcheck shell=bash disable=SC2154
# The part of `run` that is about job queues.
#
# Each program gets a role, REDIS_URL, and in LEDGER the beginning of the names of its files.
# - work: adds the number of each job to NAME.ran. Job 1 fails at its first attempt. Until the file
#   `stop` exists, a job takes JOB_SECONDS.
# - produce: adds numbered jobs until then, and the number of each one that the store
#   has acknowledged to NAME.acknowledged. Of ten jobs, it delays one and waits for the result of one.
#   It also calls the library's status functions, and ends at any error.
# - flood: adds plain jobs in the same way, but faster, and goes on after an error.
queues=(bullmq celery rq sidekiq)

# queue NAME ROLE PORT: becomes that program.
queue() {
  export REDIS_URL=redis://127.0.0.1:$3 LEDGER=$work/$1 NODE_PATH=$built/node_modules
  export PYTHONPATH=$built/queues/usr/lib/python3/dist-packages GEM_PATH=$built/queues/usr/share/rubygems-integration/all:
  case $1/$2 in
    bullmq/*) exec node "$here/queues/bullmq_jobs.js" "$2" ;;
    sidekiq/work) exec /usr/bin/ruby "$built/queues/usr/bin/sidekiq" -c 4 -r "$here/queues/sidekiq_jobs.rb" ;;
    sidekiq/*) exec /usr/bin/ruby "$here/queues/sidekiq_jobs.rb" "$2" ;;
    *) exec /usr/bin/python3 "$here/queues/$1_jobs.py" "$2" ;;
  esac
}

# start_queues ROLE FIRST SECOND: starts a worker at each port, and a producer at the first.
start_queues() {
  local name
  for name in "${queues[@]}"; do
    : >"$work/$name.ran"
    helper "$name-1" queue "$name" work "$2"
    helper "$name-2" queue "$name" work "$3"
    client "$name" queue "$name" "$1" "$2"
    # On two cores, twelve programs that start together would make a cold server miss its timeout.
    await "$name" test -s "$work/$name.acknowledged"
  done
}

# tally NAME: prints how many jobs were acknowledged, how many of those have not run, and how many ran again.
tally() {
  awk 'FILENAME ~ /ran$/ { again += runs[$1]++ == 1; next } { all++; lost += !runs[$1] }
    END { print all + 0, lost + 0, again + 0 }' "$work/$1.ran" "$work/$1.acknowledged"
}

has_run_all() {
  [[ $(tally "$1") == *" 0 "* ]]
}

# No client loses its node in the gate. So no answer is lost, and each job must run exactly once.
judge_queue() {
  local deadline=$((SECONDS + 60)) all lost again worker
  until has_run_all "$1" || ((SECONDS > deadline)); do sleep 0.2; done
  for worker in "$1"-{1,2}; do
    kill "${helpers[$worker]}" || fail "$worker" "it has ended"
  done
  for worker in "$1"-{1,2}; do
    wait "${helpers[$worker]}" || fail "$worker" "its shutdown"
    unset "helpers[$worker]"
  done
  read -r all lost again < <(tally "$1")
  awk 'FILENAME ~ /ran$/ { ran[$1]; next } !($1 in ran) { print "job " $1 " has not run" }' "$work/$1".{ran,acknowledged} >&2
  ((lost + again == 0)) || fail "$1-1" "of $all acknowledged jobs, $lost were lost and $again ran again"
  [[ -e $work/$1.failed ]] || fail "$1-1" "no job was retried"
  [[ $(cut -d' ' -f2 "$work/$1.ran" | sort -u | wc -l) == 2 ]] || fail "$1-2" "only one worker got jobs"
  echo "$1: $all jobs ran once each"
}

# through_failure TITLE FIRST SECOND COMMAND...: all clients use the first port until the command kills
# its server, and then the second. A job is lost if it has not run 45 s after the last one was added.
through_failure() {
  local name deadline balancer=$((port + 500))
  rm -f "$work"/{stop,*.acknowledged}
  helper balancer node "$here/queues/relay.js" "$balancer" "$2" "$3"
  await_port "$balancer"
  start_queues flood "$balancer" "$balancer"
  for name in "${queues[@]}"; do
    await "$name" test -s "$work/$name.ran"
  done
  sleep 5
  "${@:4}"
  sleep 5
  touch "$work/stop"
  for name in "${queues[@]}"; do
    finish "$name"
  done
  deadline=$((SECONDS + 45))
  for name in "${queues[@]}"; do
    until has_run_all "$name" || ((SECONDS > deadline)); do
      revive "$name" "$balancer"
      sleep 1
    done
  done
  for name in "${queues[@]}"; do
    tally "$name" | xargs printf '%-32s %-8s %5d acknowledged %4d lost %4d repeated\n' "$1" "$name"
  done
  end_helpers
}

# A worker of rq ends if it loses its connection in some calls, and expects a supervisor to start it again.
revive() {
  local worker
  for worker in "$1"-{1,2}; do
    ! has_ended "${helpers[$worker]}" || helper "$worker" queue "$1" work "$2"
  done
}

await_port() {
  until redis-cli -p "$1" ping >/dev/null 2>&1; do sleep 0.1; done
}

kill_helper() {
  { kill -9 "${helpers[$1]}" && wait "${helpers[$1]}"; } 2>/dev/null || true
  unset "helpers[$1]"
}

# fail_over CUT: cuts the replica's link for so many seconds, kills the primary, and promotes the replica.
fail_over() {
  if (($1 > 0)); then
    kill -STOP "${helpers[link]}"
    sleep "$1"
  fi
  kill_helper primary
  (($1 == 0)) || kill_helper link
  redis-cli -p "$((port + 2))" replicaof no one >/dev/null
}

# Debian's redis-tools has the server under another name.
compare_failovers() {
  local cut redis=("$work/redis-server" --bind 127.0.0.1 --save '' --repl-diskless-sync-delay 0)
  ln -s "$(command -v redis-server || command -v redis-check-rdb)" "${redis[0]}"
  # A failover can lose only the jobs that wait, so the workers must fall behind.
  export JOB_SECONDS=1
  for cut in 0 1; do
    port=$((10000 + RANDOM % 9000))
    helper primary "${redis[@]}" --port "$((port + 1))" --dir "$(mktemp -dp "$work")"
    helper link node "$here/queues/relay.js" "$((port + 3))" "$((port + 1))"
    await_port "$((port + 3))"
    helper replica "${redis[@]}" --port "$((port + 2))" --dir "$(mktemp -dp "$work")" --replicaof 127.0.0.1 "$((port + 3))"
    redis-cli -p "$((port + 1))" wait 1 0 >/dev/null
    through_failure "Redis, link cut for $cut s" "$((port + 1))" "$((port + 2))" fail_over "$cut"
  done
  start_server
  lead_at_node_3 1 2 3
  through_failure "Flotilla, own node and leader" "$((port + 303))" "$((port + 301))" kill_node_3
}
