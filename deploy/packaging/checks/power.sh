# shellcheck shell=bash disable=SC2154
# Cuts the power of three nodes at once. Each has a real file system on a loop device, and so have the backups.
# A cut kills the servers and shuts the file systems down, which drops whatever was not synced.
# Such a device neither tears a sector nor reorders writes; the simulated disks do that.
source deploy/packaging/checks/load.sh
source deploy/packaging/checks/servers.sh

disks=("$work"/{disk1,disk2,disk3,backups})
# The servers end before the optimizing compiler pays off.
export JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1

# Usage: make_disks TYPE MOUNT_OPTIONS
make_disks() {
  local disk
  mount_options=loop,$2
  for disk in "${disks[@]}"; do
    mkdir "$disk"
    truncate -s 2G "$disk.img"
    "mkfs.$1" -q "$disk.img"
    mount -o "$mount_options" "$disk.img" "$disk" || cannot_run "it cannot mount $1 from a loop device"
  done
}

# Usage: shut_down DISK. The canary is a file that only a sync of the whole disk would save.
shut_down() {
  [[ $(<"/sys/dev/block/$(mountpoint -d "$1")/loop/backing_file") == */"${1##*/}.img" ]] ||
    fail "$1 is not on this check's loop device"
  # The call is FS_IOC_SHUTDOWN, and 2 is FS_SHUTDOWN_FLAGS_NOLOGFLUSH.
  perl -e 'open(my $disk, "<", $ARGV[0]) or die "$!\n";
    open(my $canary, ">", "$ARGV[0]/canary") or die "$!\n";
    syswrite($canary, "not synced") or die "$!\n";
    ioctl($disk, 0x8004587d, my $how = pack("L", 2)) or die "$!\n"' "$1"
}

# Usage: await_new_file PATTERN. It starts no process, so that the cut follows within a moment.
await_new_file() {
  local deadline=$((SECONDS + 180)) file
  local -A old=()
  for file in $1; do
    old[$file]=1
  done
  while ((SECONDS < deadline)); do
    for file in $1; do
      if [[ -z ${old[$file]:-} && -e $file ]]; then
        moment="when ${file#"$work"/} appeared"
        return
      fi
    done
  done
  fail "no new file $1 has appeared"
}

# Each of these returns at the moment for the cut, and names it in $moment.

amid_checkpoint() {
  await_new_file "$work/disk[123]/data/groups/*/store/sorted-*"
}

amid_move() {
  flotilla ctl join 3 1,2,3 --timeout 120s >>"$work/commands.log" 2>&1 &
  await_new_file "$work/disk[123]/data/groups/3.*/store/*-*"
}

after_backup() {
  ctl backup --into "$work/backups/all"
  moment="when a backup had ended"
}

amid_backup() {
  "$home/bin/flotilla" ctl backup --into "$work/backups/all" --timeout 120s >>"$work/commands.log" 2>&1 &
  writers=($!)
  await_new_file "$work/backups/all/*/records-*"
}

# Usage: cut_power MOMENT
cut_power() {
  local disk writers=()
  begin_load "$FLOTILLA_ENDPOINTS"
  "$1"
  servers+=("${writers[@]}")
  kill_servers
  servers=()
  for disk in "${disks[@]}"; do
    shut_down "$disk"
  done
  # The clients must not go on, because a later write would hide a lost one.
  end_load
  for disk in "${disks[@]}"; do
    umount "$disk"
    mount -o "$mount_options" "$disk.img" "$disk"
    [[ ! -s $disk/canary ]] || fail "the cut has kept data on $disk that was not synced"
  done
  echo "power: cut $moment (at $SECONDS s)"
  start_servers
  await_servers readyz
  judge_load
  expect_stock
  ctl verify --wait
}
