# shellcheck shell=bash
# Hosts in network namespaces on one bridge, installed from the tar.gz. Sourced, not run.
# Host 0 is the operator's and has the bridge. No namespace has a route to the outside.
#
# PACKAGE names the tar.gz (default: the newest in deploy/target).

die() {
  echo "hosts: $*" >&2
  exit 2
}

((EUID == 0)) || die "network namespaces need root"
for tool in ip curl setpriv; do
  command -v "$tool" >/dev/null || die "install $tool"
done
package=${PACKAGE:-}
if [[ -z $package ]]; then
  for each in "$(dirname "${BASH_SOURCE[0]}")"/../../deploy/target/flotilla-*.tar.gz; do
    if [[ $each -nt $package ]]; then package=$each; fi
  done
fi
[[ -f $package ]] || die "there is no tar.gz; run mvn -DskipTests package"

work=$(mktemp -d)
chmod 755 "$work"
namespace=flotilla-$$
hosts=()
pids=()
controllers=1=10.71.0.101:7101,2=10.71.0.102:7101,3=10.71.0.103:7101
export FLOTILLA_ENDPOINTS=${controllers//[0-9]=/}

remove_hosts() {
  trap '' INT TERM
  local host
  for host in "${hosts[@]}"; do
    ip netns pids "$namespace-$host" | xargs -r kill -9 || true
    ip netns delete "$namespace-$host"
  done
  wait
  rm -rf "$work"
} 2>/dev/null
trap remove_hosts EXIT

address() {
  echo "10.71.0.$((100 + $1))"
}

flotilla() {
  ip netns exec "$namespace-0" "$work/0/release/bin/flotilla" "$@"
}

# await WHAT COMMAND...: repeats the command until it succeeds, for three minutes at most.
await() {
  local deadline=$((SECONDS + 180))
  until "${@:2}"; do
    ((SECONDS < deadline)) || { echo "hosts: timed out waiting for $1" >&2; exit 1; }
    sleep 1
  done
}

# get HOST ROUTE: from the admin port.
get() {
  ip netns exec "$namespace-0" curl --silent --fail --max-time 10 --noproxy '*' \
    ${FLOTILLA_CA:+--cacert "$FLOTILLA_CA"} "http${FLOTILLA_CA:+s}://$(address "$1"):7201$2"
}

# add_host N [CONTROLLERS]: connects, installs and configures a host.
add_host() {
  local at inside=(ip -n "$namespace-$1")
  at=$(address "$1")
  ip netns add "$namespace-$1"
  hosts+=("$1")
  if (($1 == 0)); then
    "${inside[@]}" link add eth0 address 02:00:00:00:00:01 type bridge
  else
    ip -n "$namespace-0" link add "host$1" type veth peer name eth0 netns "$namespace-$1"
    ip -n "$namespace-0" link set "host$1" master eth0 up
  fi
  "${inside[@]}" address add "$at/24" dev eth0
  "${inside[@]}" link set eth0 up
  "${inside[@]}" link set lo up
  mkdir -p "$work/$1"/{release,data}
  chown nobody "$work/$1/data"
  tar -xzf "$package" --strip-components 1 -C "$work/$1/release"
  cat >"$work/$1/node.yaml" <<END
node: {id: $1, dir: $work/$1/data}
insecure: true
listen: {client: "$at:7101", admin: "$at:7201", peer: "$at:7301"}
controllers: [${2:-$controllers}]
END
}

# start N [LAUNCHER]: runs the node without privileges, and returns when its ports are open.
start() {
  JDK_JAVA_OPTIONS="-Xmx1g -XX:+UseSerialGC ${server_options:-}" ip netns exec "$namespace-$1" \
    setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups \
    "${2:-$work/$1/release/bin/flotilla}" server --config "$work/$1/node.yaml" >>"$work/$1/output" 2>&1 3>&- &
  pids[$1]=$!
  await "node $1 to start" is_live "$1"
}

is_live() {
  kill -0 "${pids[$1]}" 2>/dev/null || die "node $1 has ended: $(tail -n 1 "$work/$1/output")"
  get "$1" /livez >/dev/null
}

# stop N [SIGNAL]
stop() {
  kill "-${2:-TERM}" "${pids[$1]}"
  wait "${pids[$1]}" 2>/dev/null || true
}

# ready N
ready() {
  await "node $1 to be ready" get "$1" /readyz >/dev/null
}

# holds_replicas N: whether a data group has a replica on the node.
holds_replicas() {
  local status
  status=$(flotilla ctl status -o json --timeout 60s) || exit
  [[ $status =~ \"nodes\":\[([0-9]+,)*$1[],] ]]
}

add_host 0
