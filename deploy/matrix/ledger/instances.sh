# shellcheck shell=bash
# Runs three copies of deploy/examples/ledger with TLS, calls them, and judges their books.
# It takes the arguments JAR FLOTILLA_COMMAND. JAVA_HOME chooses the JDK, and PORT the first of 40 ports.
jar=$1 flotilla=$2
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
port=${PORT:-$((10000 + RANDOM % 10000))}
work=$(mktemp -d)
certs=$work/certs
controllers=1=127.0.0.1:$((port + 1)),2=127.0.0.1:$((port + 2)),3=127.0.0.1:$((port + 3))
declare -A pids=()
options=()

fail() {
  cat "$work/failures" >&2
  grep -h ' ERROR ' "$work"/*.log | tail -n 20 >&2 || true
  echo "ledger: $*; the logs are in $work" >&2
  exit 1
}

clean_up() {
  local status=$?
  kill -KILL "${pids[@]}" 2>/dev/null || true
  wait 2>/dev/null
  ((status != 0)) || rm -rf "$work"
}

# Usage: await WHAT COMMAND...
await() {
  local end=$((SECONDS + 300))
  until "${@:2}"; do
    ((SECONDS < end)) || fail "no $1 after five minutes"
    sleep 0.5
  done
}

# Usage: http INSTANCE PATH [CURL_OPTION...]
http() {
  curl -fs --noproxy '*' --max-time 60 "${@:3}" "http://127.0.0.1:$((port + 20 + $1))/$2"
}

# Usage: admin NODE ARGUMENT...
admin() {
  FLOTILLA_CA=$certs/ca.crt FLOTILLA_CERT=$certs/admin.crt FLOTILLA_KEY=$certs/admin.key \
    FLOTILLA_ENDPOINTS=127.0.0.1:$((port + $1)) "$flotilla" "${@:2}" 2>>"$work/admin.log"
}

# Prints the settings of a node, one on each line. Up to six JVMs share the machine, so they pause.
settings() {
  printf '%s\n' "node.id=$1" "node.dir=$work/node$1" "controllers=$controllers" raft.election=2s-4s \
    "listen.client=127.0.0.1:$((port + $1))" "listen.peer=127.0.0.1:$((port + 10 + $1))" \
    "tls.ca=$certs/ca.crt" "tls.cert=$certs/node$1.crt" "tls.key=$certs/node$1.key"
}

start() {
  local own
  mapfile -t own < <(settings "$1" | sed 's/^/--flotilla.server./')
  [[ ${options[*]} != *--flotilla.endpoints=* ]] || own=(--flotilla.server.node.id=)
  "$java" -Xmx192m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Djava.io.tmpdir=$work/tmp" -jar "$jar" \
    "--instance=$1" "--data=$work" "--server.port=$((port + 20 + $1))" --flotilla.deadline=50s \
    "${own[@]}" "${options[@]}" \
    >>"$work/instance$1.log" 2>&1 &
  pids[$1]=$!
}

# Like a load balancer, the callers use an instance only while it is ready.
admit() {
  await "readiness of instance $1" http "$1" actuator/health/readiness -o /dev/null
  touch "$work/open$1"
}

# Usage: stop INSTANCE SIGNAL
stop() {
  rm -f "$work/open$1"
  [[ $2 == KILL ]] || await "end of the calls to instance $1" test ! -e "$work/calling$1"
  kill "-$2" "${pids[$1]}"
  wait "${pids[$1]}" 2>/dev/null || true
  unset "pids[$1]"
}

# Moves 1 from the bank to the shop again and again, and repeats a transfer that has failed.
transfer() {
  local done=0 is_open=false
  while [[ ! -e $work/end ]] || $is_open; do
    touch "$work/calling$1"
    if [[ -e $work/open$1 ]]; then
      if http "$1" "transfers/$1-$done?from=bank&to=shop&amount=1" -X PUT -o /dev/null; then
        done=$((done + 1)) is_open=false
        echo "$1" >>"$work/transfers"
      else
        is_open=true
        echo "$(date +%T) transfer $1-$done failed" >>"$work/failures"
      fi
    fi
    rm "$work/calling$1"
    sleep 0.2
  done
}

periods() {
  sed -n 's/.*closed period \([0-9]*\) with token \([0-9]*\)$/\1 \2/p' "$@"
}

has_passed() {
  (($(wc -l <"$work/transfers") > $1 + 5 && $(periods "$work"/instance?.log | wc -l) > $2 + 1))
}

# Waits until the ledger and the election have gone on, and reports the step.
passed() {
  await "progress after $1" has_passed "$(wc -l <"$work/transfers")" "$(periods "$work"/instance?.log | wc -l)"
  echo "ledger: $1: $(wc -l <"$work/transfers") transfers, $(wc -l <"$work/failures") repeated, after $SECONDS s"
}

redeploy() {
  for each in 1 2 3; do
    stop "$each" TERM
    start "$each"
    admit "$each"
  done
}

form() {
  "$flotilla" certs ca --dir "$certs" 2>"$work/certs.log"
  "$flotilla" certs user admin --dir "$certs" 2>"$work/certs.log"
  for each in 1 2 3 4 5 6; do
    "$flotilla" certs node "$each" 127.0.0.1 --dir "$certs" 2>"$work/certs.log"
  done
  for each in 1 2 3; do start "$each"; done
  for each in 1 2 3; do
    admit "$each"
    transfer "$each" &
    pids[caller$each]=$!
  done
}

pin_cluster() {
  options+=("--flotilla.cluster-id=$(sed -n 's/.*set cluster-id to \([^ ]*\) .*/\1/p' "$work/instance1.log")")
}

judge() {
  local count
  touch "$work/end"
  for each in 1 2 3; do
    wait "${pids[caller$each]}"
    unset "pids[caller$each]"
  done
  count=$(wc -l <"$work/transfers")
  [[ "$(http 1 accounts/shop) $(http 2 accounts/bank)" == "$count -$count" ]] || fail "the books do not show $count transfers"
  periods "$work"/instance?.log | sort -n >"$work/periods"
  [[ -z $(cut -d ' ' -f 1 "$work/periods" | uniq -d) ]] || fail "a period was closed twice"
  sort -c -s -n -k 2,2 "$work/periods" || fail "a fencing token fell"
  [[ -z $(find "$work/tmp" -name '*.jar') ]] || fail "jars were left behind"
  echo "ledger: the books show $count transfers, and $(cut -d ' ' -f 2 "$work/periods" | uniq | wc -l) bookkeepers served in turn"
}

trap clean_up EXIT
mkdir "$work/tmp"
touch "$work/transfers" "$work/failures"
