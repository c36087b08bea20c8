# shellcheck shell=bash disable=SC2154
# Installs what only some checks need. deploy/packaging/check calls this while it still has a network.

# Usage: install_debian PACKAGE... None of these may bring a service.
install_debian() {
  if [[ $(dpkg-query -Wf '${db:Status-Status}\n' "$@" 2>&1 | sort -u) != installed ]]; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends -o DPkg::Lock::Timeout=600 "$@" >/dev/null
  fi
}

# Usage: unpack_debian PACKAGE... Their installation would start or enable services.
unpack_debian() {
  local each
  for each in "$@"; do
    [[ ! -d $tools/$each ]] || continue
    mkdir -p "$tools"
    apt-get update -qq
    (cd "$tools" && apt-get download -qq "$each" 2>&1 | sed '/unsandboxed/d' >&2)
    dpkg-deb -x "$tools/$each"_*.deb "$tools/$each"
    rm "$tools/$each"_*.deb
  done
}

# Usage: install_conda FOLDER PACKAGE...
install_conda() {
  [[ ! -d $tools/$1/bin ]] || return 0
  has micromamba || die "this check CANNOT RUN without micromamba, which installs ${*:2} from conda-forge"
  micromamba create -qy -p "$tools/$1" -c conda-forge "${@:2}"
}

install_tools_of() {
  case $1 in
    power) install_debian e2fsprogs ;;
    power-xfs)
      install_debian libinih1 liburcu8
      unpack_debian xfsprogs
      ;;
    docker)
      install_debian iptables libdevmapper1.02.1 runc
      unpack_debian containerd docker.io
      install_conda compose docker-compose=5
      ;;
    kubelet)
      install_debian iptables openssl runc
      unpack_debian containerd containernetworking-plugins
      install_conda kubernetes kubernetes-{client,node,server}=1.34 kubernetes-helm coredns etcd
      ;;
    scale-out) install_debian python3 ;;
  esac
}
