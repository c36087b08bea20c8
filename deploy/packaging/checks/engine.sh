# shellcheck shell=bash disable=SC2154
# Gives a container engine a machine of its own, so that it changes nothing on this one.
# Sourcing this file runs the check again in further namespaces, with cgroups below the present ones.

# Prints the number, the controllers and this process's group for each hierarchy of cgroup v1.
hierarchies() {
  grep -v '^0:' /proc/self/cgroup
}

# The kernel ends all processes of a namespace with its first one, so the cgroups are empty afterwards.
run_again_in_cgroups() {
  local controllers path parent own status=0
  hierarchies | grep -q :memory: || cannot_run "it needs cgroup v1; boot with systemd.unified_cgroup_hierarchy=0"
  cgroups=()
  trap '((${#cgroups[@]} == 0)) || find "${cgroups[@]}" -depth -type d -delete' EXIT
  while IFS=: read -r _ controllers path; do
    parent=/sys/fs/cgroup/${controllers#name=}$path
    own=$(mktemp -d "$parent/flotilla-check.XXXXXX") || cannot_run "it cannot make a cgroup in $parent"
    cgroups+=("$own")
    if [[ $controllers == cpuset ]]; then
      cat "$parent/cpuset.cpus" >"$own/cpuset.cpus"
      cat "$parent/cpuset.mems" >"$own/cpuset.mems"
    fi
  done < <(hierarchies)
  (
    for own in "${cgroups[@]}"; do
      echo 0 >"$own/cgroup.procs"
    done
    HAS_OWN_CGROUPS=yes exec unshare --cgroup --ipc --uts --mount --pid --mount-proc --kill-child bash "$0" "$work"
  ) || status=$?
  exit "$status"
}

mount_cgroups() {
  local controllers
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs cgroups /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done < <(hierarchies)
}

# Only the settings below net belong to a namespace. The engines insist on some others, and get files for them.
protect_kernel_settings() {
  local setting file
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    [[ ! -e /proc/sys/${setting%=*} ]] || mount --bind "$file" "/proc/sys/${setting%=*}"
  done
}

protect_files() {
  local folder
  mount -t tmpfs run /run
  for folder in /etc /opt /usr/libexec /var/lib /var/log; do
    mkdir -p "$work"/{upper,overlay}"$folder"
    mount -t overlay -o "lowerdir=$folder,upperdir=$work/upper$folder,workdir=$work/overlay$folder" overlay "$folder"
  done
  export HOME=$work/home TMPDIR=$work/tmp
  mkdir "$HOME" "$TMPDIR"
}

# Usage: daemon COMMAND...
daemon() {
  "$@" >"$work/$1.log" 2>&1 &
}

# The commands of the manual run in the unpacked tar.gz.
enter_release() {
  tar -xzf "$target/flotilla-$version.tar.gz" -C "$work"
  cd "$work/flotilla-$version" || exit
  PATH=$PWD/bin:$PATH
}

[[ -n ${HAS_OWN_CGROUPS:-} ]] || run_again_in_cgroups
unset "${!DOCKER_@}" "${!COMPOSE_@}" "${!HELM_@}" "${!XDG_@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
mount_cgroups
protect_files
protect_kernel_settings
hostname machine-1
rm -f /etc/hosts /etc/resolv.conf
echo '127.0.0.1 localhost machine-1' >/etc/hosts
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
# These mounts were cut off from the machine's, so they share only with the containers.
mount --make-rshared /
iptables -t nat -L -n >/dev/null || cannot_run "its kernel has no NAT for iptables"
PATH=$target/tools/containerd/usr/bin:$PATH
