# shellcheck shell=bash
# The parts of ./run that need other stores. It takes the rounds and one part, in a new network namespace.
# Each part has new servers, because the data and sessions of one would burden the next.
set -euo pipefail

rounds=$1
part=$2
large=2000000
here=$(dirname "${BASH_SOURCE[0]}")
ip link set lo up
# shellcheck source=bench/clusters.sh
source "$here/../clusters.sh"
command -v redis-server >/dev/null || die "there is no redis-server on the PATH"

# RheaKV's libraries come first, because it needs its own old protobuf.
class_path="$scratch/classes:$here/target/dependency/*:$here/../../deploy/target/lib/*"
java=(java -Xmx1g -XX:+UseSerialGC -Duser.home="$scratch" -Djava.io.tmpdir="$scratch" -cp "$class_path"
  -Dsofa.middleware.log.disable=true -Dio.netty.machineId=02:00:00:00:00:01
  --add-opens=java.base/java.{lang,nio,util}"=ALL-UNNAMED")
javac -Xlint:all,-classfile,-path -Werror -proc:none -cp "$class_path" -d "$scratch/classes" "$here"/src/main/java/io/flotilla/peers/*.java

declare -A addresses=([redis]=127.0.0.1:$((base + 521))
  [rheakv]="127.0.0.1:$((base + 531)),127.0.0.1:$((base + 532)),127.0.0.1:$((base + 533))")
declare -A pids=([redis]="" [rheakv]="")
primary=()
for i in 1 2 3; do
  mkdir "$scratch/redis$i"
  redis-server --bind 127.0.0.1 --port $((base + 520 + i)) --dir "$scratch/redis$i" --save "" \
    --appendonly yes --appendfsync always "${primary[@]}" >"$scratch/redis$i.log" 2>&1 &
  processes+=($!)
  pids[redis]+=${pids[redis]:+,}$!
  primary=(--replicaof 127.0.0.1 $((base + 521)))
  "${java[@]}" io.flotilla.peers.RheaServer "127.0.0.1:$((base + 530 + i))" "${addresses[rheakv]}" \
    "$scratch/rheakv$i" >"$scratch/rheakv$i.log" 2>&1 &
  processes+=($!)
  pids[rheakv]+=${pids[rheakv]:+,}$!
done
# The default inlining, as RheaKV and `flotilla server` have it.
JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS:-} -XX:+Inline" start_with_etcd

# drive PROTOCOL OPTION...: like load, for all four stores.
drive() {
  if [[ -v addresses[$1] ]]; then
    "${java[@]}" io.flotilla.peers.PeerLoad --protocol "$1" --endpoints "${addresses[$1]}" \
      --cpu-of "${pids[$1]}" "${@:2}" | grep '^{'
  else
    load "$@"
  fi
}

# The bytes written to the disk that all stores share. A process's own write_bytes would count a whole
# folio of the page cache, up to 256 KiB, for each small write to a log.
written() {
  local device
  device=/sys/dev/block/$(stat -c %Hd:%Ld "$scratch")/stat
  [[ -r $device ]] || die "$scratch is not on a block device; set TMPDIR"
  sync --file-system "$scratch"
  awk '{ printf "%.0f\n", $7 * 512 }' "$device"
}

# compare PROTOCOLS OPTION...: measures puts and gets in turns.
compare() {
  local protocol workload
  for workload in put get; do
    for protocol in $1; do
      # The first load warms up the client and is not counted.
      drive "$protocol" --workload "$workload" "${@:2}" | tail -n +2 |
        sed "s/.*\"concurrency\":\([0-9]*\).*/$part $workload \1 $protocol &/" | tee -a "$scratch/loads" >&2
    done
  done
}

# warm PROTOCOL SECONDS OPTION...
warm() {
  drive "$1" --workload mixed --keys 10000 --warmup 0 --seconds "${@:2}" >/dev/null
}

# fill PROTOCOL: writes every key and then overwrites for 20 s. Prints the write amplification.
fill() {
  local before puts
  before=$(written)
  puts=$(drive "$1" --workload put --keys "$large" --concurrency 256 --warmup 0 --seconds 20 | median ops)
  echo "$1: a server wrote $((($(written) - before) / 3 / (large + puts))) bytes for a put of 144"
}

warm library 60 --concurrency 256
if [[ $part == many ]]; then
  # Many connections take other paths, which the servers must compile too.
  for protocol in unary library unary; do warm "$protocol" 35 --concurrency 1000 --connections 1000; done
else
  warm rheakv 45 --concurrency 256
fi
if [[ $part == large ]]; then
  for protocol in library rheakv; do fill "$protocol"; done
fi
for ((round = 1; round <= rounds; round++)); do
  case $part in
    one) compare "library etcd redis rheakv" --keys 10000 --concurrency 256,256,64,1 --warmup 1 --seconds 3 ;;
    many)
      compare "library unary etcd" --keys 10000 --concurrency 1000,1000 --connections 1000 --warmup 1 --seconds 9
      compare library --keys 10000 --concurrency 256,256 --warmup 1 --seconds 4
      ;;
    # A load must be long enough to include its share of checkpoints and merges.
    large) compare "library rheakv" --keys "$large" --no-preload --concurrency 256,256 --warmup 0 --seconds 12 ;;
  esac
done

echo "part  load outstanding protocol   a second   p50 us   p99 us   processor us an operation"
cut -d ' ' -f 1-4 "$scratch/loads" | sort -u -k 1,2 -k 3,3n -k 4 | while read -r -a row; do
  of() { grep "^${row[*]} " "$scratch/loads" | median "$1"; }
  printf '%-5s %-4s %11s %-8s %10.0f %8.0f %8.0f   %s + %s\n' "${row[@]}" "$(of ops_s)" "$(of p50_us)" \
    "$(of p99_us)" "$(of server_cpu_us_op)" "$(of client_cpu_us_op)"
done
