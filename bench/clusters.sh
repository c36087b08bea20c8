# Helpers that the benchmark scripts source: clusters on 127.0.0.1 that stop when the script exits,
# and medians of load results.
#
# BASE_PORT is the base port of the first playground (default 17100).

flotilla=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/../deploy/bin/flotilla
base=${BASE_PORT:-17100}
scratch=$(mktemp -d)
processes=()

die() {
  echo "bench: $*" >&2
  exit 1
}

# Ends every process in $processes and removes what they wrote.
stop() {
  local pid
  for pid in "${processes[@]}"; do kill "$pid" 2>/dev/null || true; done
  for pid in "${processes[@]}"; do wait "$pid" 2>/dev/null || true; done
  processes=()
  rm -rf "${scratch:?}"/*
}
trap 'stop; rmdir "$scratch"' EXIT

# start NAME PORT OPTION...: starts a playground and waits until it serves.
start() {
  local name=$1 port=$2
  shift 2
  "$flotilla" playground --dir "$scratch/$name" --base-port "$port" "$@" >"$scratch/$name.log" 2>&1 &
  processes+=($!)
  until [[ -e $scratch/$name/cluster.json ]]; do
    kill -0 "${processes[-1]}" 2>/dev/null || die "no cluster: $(tail -n 1 "$scratch/$name.log")"
    sleep 0.2
  done
}

# servers NAME: the process ids of its servers, with commas between them.
servers() {
  sed 's/.*"pids":\[\([0-9,]*\)\].*/\1/' "$scratch/$1/cluster.json"
}

# processor_millis NAME [PATTERN]: the processor time of its servers' live threads whose names match.
processor_millis() {
  local pid
  for pid in $(servers "$1" | tr , ' '); do cat "/proc/$pid"/task/*/stat 2>/dev/null || true; done |
    awk -F '[()]' -v pattern="${2:-.}" -v hertz="$(getconf CLK_TCK)" '
      $2 ~ pattern { split($NF, field, " "); ticks += field[12] + field[13] }
      END { printf "%.0f\n", ticks * 1000 / hertz }'
}

# median FIELD: the median of FIELD over the JSON lines on stdin.
median() {
  sed "s/.*\"$1\":\([0-9.]*\).*/\1/" | sort -n | awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'
}

# Starts three etcd servers at $theirs, and a playground of four groups at $ours.
start_with_etcd() {
  local i peers client peer
  command -v etcd >/dev/null || die "there is no etcd on the PATH"

  peers=
  theirs=
  for i in 1 2 3; do
    peers+=${peers:+,}e$i=http://127.0.0.1:$((base + 510 + i))
    theirs+=${theirs:+,}127.0.0.1:$((base + 500 + i))
  done
  etcds=
  for i in 1 2 3; do
    client=http://127.0.0.1:$((base + 500 + i))
    peer=http://127.0.0.1:$((base + 510 + i))
    etcd --name "e$i" --data-dir "$scratch/e$i" --listen-client-urls "$client" --advertise-client-urls "$client" \
      --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "$peers" \
      --initial-cluster-state new >"$scratch/e$i.log" 2>&1 &
    processes+=($!)
    etcds+=${etcds:+,}$!
  done
  start ours "$base" --groups 4
  ours=127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2)),127.0.0.1:$((base + 3))
}

# load PROTOCOL OPTION...: after start_with_etcd, runs one load on that protocol's servers and prints JSON lines.
load() {
  local protocol=$1 endpoints=$ours pids=$(servers ours)
  shift
  [[ $protocol != etcd ]] || { endpoints=$theirs pids=$etcds; }
  "$flotilla" bench --protocol "$protocol" --endpoints "$endpoints" --cpu-of "$pids" --json "$@" |
    sed "s/^{/{\"protocol\":\"$protocol\",/"
}
