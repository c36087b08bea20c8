# shellcheck shell=bash disable=SC2154
# The hosts db1 to db3, which boot a real systemd under systemd-nspawn. Their disks are in memory, and their
# bridge has no way out. This shell is the operator's machine: `ssh db1` logs in as ada, who may use sudo.
source deploy/packaging/hosts/files.sh
hosts=(db1 db2 db3)
cgroups=$work/cgroup/${work##*/}
declare -A machines=()

make_network() {
  local n
  mount -t tmpfs run /run
  ip link add hosts up type bridge || cannot_run "its kernel has no bridges"
  ip address add 192.0.2.100/24 dev hosts
  printf '127.0.0.1 localhost\n192.0.2.1 db1\n192.0.2.2 db2\n192.0.2.3 db3\n' >"$work/hosts"
  mount --bind "$work/hosts" /etc/hosts
  for n in 1 2 3; do
    ip netns add "db$n"
    ip link add "veth$n" up master hosts type veth peer name eth0 netns "db$n" || cannot_run "its kernel has no veth"
    ip -n "db$n" -batch - <<<"address add 192.0.2.$n/24 dev eth0
      link set eth0 up
      link set lo up"
  done
}

# A mount from a new namespace shows the present group as its root, and changes no option of the machine's
# hierarchy. It works beside cgroup v1 too. `check` removes the groups.
make_cgroups() {
  mkdir "$work/cgroup"
  if ! unshare --cgroup mount -t cgroup2 cgroup "$work/cgroup" || ! mkdir -p "${hosts[@]/#/$cgroups/}"; then
    cannot_run "it allows no cgroups of version 2"
  fi
  # systemd-nspawn takes the group of process 1 for the root.
  echo $$ >"$cgroups/cgroup.procs"
}

make_login() {
  mkdir "$work/bin"
  ssh-keygen -q -t ed25519 -N '' -f "$work/key"
  install /dev/stdin "$work/bin/ssh" <<SCRIPT
#!/bin/sh
exec $(command -v ssh) -F none -l ada -i '$work/key' -o BatchMode=yes -o IdentityAgent=none -o LogLevel=ERROR \\
  -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "\$@"
SCRIPT
  install /dev/stdin "$work/bin/scp" <<SCRIPT
#!/bin/sh
exec $(command -v scp) -S '$work/bin/ssh' "\$@"
SCRIPT
  PATH=$work/bin:$PATH
  hash -r
}

make_disks() {
  local host root=$work/root
  mkdir "$root"
  tar -xf "$hosts_root" -C "$root" --numeric-owner --exclude='./dev/*'
  : >"$root/etc/resolv.conf"
  echo LANG=C.UTF-8 >"$root/etc/default/locale"
  chroot "$root" useradd --create-home --shell /bin/bash ada
  install -D -m 644 "$work/key.pub" "$root/home/ada/.ssh/authorized_keys"
  echo 'ada ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/ada"
  # The time of day must not decide what happens during a check.
  ln -s /dev/null "$root/etc/systemd/system/apt-daily.timer"
  ln -s /dev/null "$root/etc/systemd/system/apt-daily-upgrade.timer"
  install -D -m 644 /dev/stdin "$root/etc/systemd/system/flotilla-backup.timer.d/calendar.conf" \
    <<<$'[Timer]\nOnCalendar=\nOnCalendar=2199-01-01'
  for host in "${hosts[@]}"; do
    mkdir "$work/$host"{,.upper,.overlay}
    mount -t overlay -o "lowerdir=$root,upperdir=$work/$host.upper,workdir=$work/$host.overlay" root "$work/$host" ||
      cannot_run "its kernel has no overlay file system"
    echo "$host" >"$work/$host/etc/hostname"
    tr -d - </proc/sys/kernel/random/uuid >"$work/$host/etc/machine-id"
    # Debian's installer gives a host's own name this address.
    sed "s/.* $host\$/127.0.1.1 $host/" "$work/hosts" >"$work/$host/etc/hosts"
  done
}

# Usage: nspawn HOST OPTION... It comes from the hosts' files, because its package would add units to this machine.
nspawn() (
  libraries=$(echo "$work"/root/usr/lib/*-linux-gnu)
  # shellcheck disable=SC2016
  exec unshare --cgroup --mount sh -ec 'mount -t sysfs sys /sys; mount -t cgroup2 cgroup /sys/fs/cgroup
    echo $$ >"/sys/fs/cgroup/$0/cgroup.procs"; exec "$@"' "$1" \
    env SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 "$libraries"/ld-linux*.so.? --library-path "$libraries:$libraries/systemd" \
    "$work/root/usr/bin/systemd-nspawn" --directory="$work/$1" --network-namespace-path="/run/netns/$1" --register=no \
    --keep-unit --console=read-only --link-journal=no --resolv-conf=off --timezone=off "${@:2}" </dev/null
)

# Usage: on HOST COMMAND... Runs the command as root. Unlike ssh, this works during a boot.
on() {
  local init
  read -r init <"$cgroups/$1/payload/init.scope/cgroup.procs" &&
    nsenter --target "$init" --all env -i LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin "${@:2}"
}

is_off_or_booted() {
  [[ -e /proc/${machines[$1]} ]] || return 0
  on "$1" systemctl list-jobs
  [[ $(on "$1" systemctl is-system-running) =~ ^(running|degraded)$ ]]
}

# Usage: boot HOST... Returns when their boots have ended.
boot() {
  local host
  for host; do
    nspawn "$host" --boot >>"$work/$host.console" 2>&1 &
    machines[$host]=$!
  done
  for host; do
    await is_off_or_booted "$host"
    [[ -e /proc/${machines[$host]} ]] || fail "$host does not boot: $(tail "$work/$host.console")"
  done
}

shut_down() {
  local host
  for host; do
    kill -s RTMIN+4 "$(head -n 1 "$cgroups/$host/payload/init.scope/cgroup.procs")"
  done
  for host; do
    wait "${machines[$host]}"
    unset "machines[$host]"
  done
}

# Usage: property HOST UNIT NAME
property() {
  on "$1" systemctl show --value --property "$3" "$2"
}

# Usage: has_property HOST UNIT NAME VALUE
has_property() {
  [[ $(property "$1" "$2" "$3") == "$4" ]]
}

# Usage: has_logged HOST PATTERN [OPTION...]
has_logged() {
  on "$1" journalctl --quiet --grep "$2" "${@:3}" >/dev/null
}

# Older releases give their lines no priority, and systemd reports a failed unit only as a warning.
errors_of() {
  on "$1" journalctl --quiet --priority err
  on "$1" journalctl --quiet --priority warning..debug --case-sensitive --grep ' ERROR |Failed with result' || true
}

expect_no_errors() {
  local host
  for host in "${!machines[@]}"; do
    on "$host" journalctl --sync
    [[ -z $(errors_of "$host") ]] || fail "the journal of $host has errors"
  done
}

show_journals() {
  local host
  for host in "${!machines[@]}"; do
    echo "==> the end of the journal of $host, and its first errors <=="
    on "$host" journalctl --quiet --lines 15 --unit 'flotilla*' || true
    echo
    errors_of "$host" | head -n 15 || true
  done >&2
}

make_hosts() {
  [[ -e $hosts_root ]] || cannot_run "the files of the hosts could not be made"
  trap '(($? == 0)) || show_journals' EXIT
  make_network
  make_cgroups
  make_login
  make_disks
  nspawn db1 --quiet true || cannot_run "systemd-nspawn starts no container on it"
}
