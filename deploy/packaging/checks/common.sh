# shellcheck shell=bash disable=SC2034
# Shared by all checks. Their argument is an empty directory.
set -Eeuo pipefail
if (($$ != 1)); then
  echo "run this through deploy/packaging/check, which creates its namespaces" >&2
  exit 2
fi
unset "${!FLOTILLA_@}" JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS TMPDIR
umask 022
work=$1
target=$PWD/deploy/target
version=$(<"$target/../server/target/classes/version")
mount -t tmpfs -o mode=755 work "$work"
ip link set lo up

fail() {
  echo "check: ${0##*/} failed: $*" >&2
  find "$work" -maxdepth 1 -name '*.log' -exec tail -v -n 25 {} + >&2
  exit 1
}
trap '((BASH_SUBSHELL)) || fail "line $LINENO: $BASH_COMMAND"' ERR
trap 'exit 130' INT TERM

# Usage: expect TEXT COMMAND...
expect() {
  local said
  said=$("${@:2}") || fail "'${*:2}' exited with $?"
  [[ $said == "$1" ]] || fail "'${*:2}' printed '$said', not '$1'"
}

# Repeats a command until it succeeds.
await() {
  local deadline=$((SECONDS + 180))
  until "$@" >"$work/await.log" 2>&1; do
    ((SECONDS < deadline)) || fail "timed out waiting for: $*"
    sleep 0.3
  done
}

http() {
  curl --fail --silent --show-error --noproxy '*' --max-time 20 ${FLOTILLA_CA:+--cacert "$FLOTILLA_CA"} "$@"
}

# Makes a cluster of the node on 127.0.0.1 and stores a key. The arguments run flotilla.
init_and_put() {
  local admin=http${FLOTILLA_CA:+s}://127.0.0.1:7201
  await http "$admin/livez"
  "$@" init --controllers 1=127.0.0.1:7101 --replicas 1 --timeout 120s >"$work/init.log" 2>&1
  "$@" put grüße hello --timeout 120s >/dev/null
  expect hello "$@" get grüße --timeout 120s
  await http "$admin/readyz"
}

# Stops a server, which must exit with 0.
stop() {
  kill -TERM "$1"
  wait "$1"
}

# Mounts /dev and /proc in a root directory.
mount_system() {
  local device
  mount -t proc -o ro proc "$1/proc"
  mount -t tmpfs -o mode=755 dev "$1/dev"
  for device in null random urandom; do
    cp -a "/dev/$device" "$1/dev"
  done
}

# Makes a root directory from this machine's, whose writes all go to memory.
overlay_root() {
  mkdir "$1"{,.upper,.overlay}
  mount -t overlay -o "lowerdir=/,upperdir=$1.upper,workdir=$1.overlay" root "$1"
  mount_system "$1"
  # Hide this machine's systemd from the package's scripts.
  mount -t tmpfs run "$1/run"
}

# Usage: exec_unit ROOT UNIT [PREFIX...]
# Replaces this shell by a unit's command, with the unit's user and environment files.
# As in systemd, ${NAME} stays one word.
exec_unit() {
  local script user id=${2//[!0-9]/} file=$1/usr/lib/systemd/system/${2/@*./@.}
  [[ -e $file ]] || file=$1/etc/systemd/system/${file##*/}
  script=$(sed -n 's/%i/'"$id"'/g; s/\${[A-Z_]*}/"&"/g; s/\$\$/$/g; s|^EnvironmentFile=/|. /|p; s/^ExecStart=/exec /p' "$file")
  user=$(sed -n 's/^User=//p' "$file")
  exec "${@:3}" chroot --userspec="$user" "$1" env -i PATH=/usr/bin:/bin sh -aec "$script" >>"$1-$2.log" 2>&1
}

# Unpacks the image into $work/image/rootfs, which verifies its digests, and reads its settings.
unpack_image() {
  local config
  mkdir "$work/oci"
  tar -xf "$target/flotilla-image.tar" -C "$work/oci"
  umoci unpack --image "$work/oci:$version" "$work/image"
  config=$work/oci/$(jq -r '.[0].Config' "$work/oci/manifest.json")
  image_user=$(jq -r .config.User "$config")
  entrypoint=$(jq -r '.config.Entrypoint[]' "$config")
  mapfile -t image_env < <(jq -r '.config.Env[]' "$config")
  mapfile -t image_cmd < <(jq -r '.config.Cmd[]' "$config")
}
