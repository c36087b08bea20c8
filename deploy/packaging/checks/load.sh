# shellcheck shell=bash disable=SC2154
# Data and clients for a running cluster, with a record outside it of what it has acknowledged.
# The check defines the function `flotilla`, which runs a command against that cluster.

# Usage: logged COMMAND...
logged() {
  "$@" >>"$work/commands.log" 2>&1 || fail "'$*' exited with $?"
}

# Stores 2,000 keys that nothing changes later. Every eighth value is long enough for a values file.
import_stock() {
  local n
  for n in {1000..1249}; do
    head -c 15000 /dev/urandom | base64 -w 0 | sed "s|.*|stock/$n\t&\n|"
    printf "stock/$n/%s\t$n-$RANDOM\n" {1..7}
  done >"$work/stock.tsv"
  logged flotilla import --format tsv - --timeout 120s <"$work/stock.tsv"
}

expect_stock() {
  flotilla export --prefix stock/ --timeout 120s 2>>"$work/commands.log" | jq -r '"\(.key)\t\(.value)"' >"$work/found.tsv"
  cmp -s "$work/stock.tsv" "$work/found.tsv" ||
    fail "$(comm -23 <(sort "$work/stock.tsv") <(sort "$work/found.tsv") | wc -l) of 2000 imported keys are lost or changed"
}

# Usage: ctl COMMAND...
ctl() {
  logged flotilla ctl "$@" --timeout 120s
}

has_begun_or_ended() {
  [[ -e $work/load/manual/history.jsonl ]] || ! kill -0 "$load"
}

# Usage: begin_load ENDPOINTS. The drill's clients run until its input ends.
# The drill refuses to begin while a group elects a leader, which a busy machine can cause.
# It judges only the history, because a check may end it while nodes are still recovering.
begin_load() {
  for _ in 1 2 3; do
    rm -rf "$work/load"
    install -d -m 777 "$work/load"
    mkfifo "$work/load/input"
    sleep infinity >"$work/load/input" &
    load_input=$!
    flotilla drill manual --no-strict --endpoints "$1" --report "$work/load" <"$work/load/input" >>"$work/load.log" 2>&1 &
    load=$!
    await has_begun_or_ended
    [[ ! -e $work/load/manual/history.jsonl ]] || break
    end_load
    sleep 5
  done
  await_writes
}

acknowledged_writes() {
  awk '/"op":"(put|append)".*"status":"ok"/ { n++ } END { print n + 0 }' "$work/load/manual/history.jsonl" 2>/dev/null || echo 0
}

acknowledged_or_ended() {
  (($(acknowledged_writes) >= $1)) || ! kill -0 "$load"
}

await_writes() {
  await acknowledged_or_ended $(($(acknowledged_writes) + 1000))
  kill -0 "$load" 2>/dev/null || fail "the load has ended too early"
}

# The clients stop as soon as the cluster answers. The drill then reads every key, and judges the history.
end_load() {
  kill "$load_input"
}

judge_load() {
  wait "$load" || fail "the drill exited with $?"
  jq -r '"load: \(.ops) operations acknowledged, \(.errors) refused, \(.unknown) unknown, \(.lost) lost;"
    + " \(.verdict); the longest took \(.unavailable_ms | floor) ms"' "$work/load/manual/report.json"
}

expect_no_failed_call() {
  expect '{}' jq .refusals "$work/load/manual/report.json"
}
