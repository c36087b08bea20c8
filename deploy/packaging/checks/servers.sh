# shellcheck shell=bash disable=SC2154
# Three servers from the tar.gz on 127.0.0.1. Node N keeps its data in $work/diskN.

tar -xzf "$target/flotilla-$version.tar.gz" -C "$work"
home=$work/flotilla-$version
controllers=1=127.0.0.1:7101,2=127.0.0.1:7102,3=127.0.0.1:7103
export FLOTILLA_ENDPOINTS=${controllers//[123]=/}
servers=() server_options=()

flotilla() {
  "$home/bin/flotilla" "$@"
}

# The long elections suit a busy machine, and the short log brings many checkpoints.
start_servers() {
  local n
  for n in 1 2 3; do
    cat >"$work/node$n.yaml" <<YAML
node: {id: $n, dir: $work/disk$n/data}
listen: {client: "127.0.0.1:710$n", admin: "127.0.0.1:720$n", peer: "127.0.0.1:730$n"}
controllers: [$controllers]
raft: {election: 2s-4s}
limits: {checkpoint-log: 64KiB}
YAML
    "$home/bin/flotilla" server --config "$work/node$n.yaml" --log-to-stderr "${server_options[@]}" >>"$work/node$n.log" 2>&1 &
    servers[n]=$!
  done
  await_servers livez
}

answers_or_ended() {
  http "http${FLOTILLA_CA:+s}://127.0.0.1:720$1/$2" || ! kill -0 "${servers[$1]}"
}

# Usage: await_servers livez|readyz
await_servers() {
  local n
  for n in 1 2 3; do
    await answers_or_ended "$n" "$1"
    kill -0 "${servers[n]}" 2>/dev/null || fail "node $n has exited"
  done
}

kill_servers() {
  kill -KILL "${servers[@]}"
  wait "${servers[@]}" || true
} 2>/dev/null

create_cluster() {
  logged flotilla init --controllers "$controllers" --shards 16 --manual --timeout 120s
  ctl join 1 1,2,3 --wait
  ctl join 2 1,2,3 --wait
}
