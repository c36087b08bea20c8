# shellcheck shell=bash disable=SC2034
# What `prepare` makes. Read from the root of the checkout.

# deploy/release sets this version.
latest_release=0.10.0

# The variable names another commit for one run.
previous_release=${PREVIOUS_RELEASE:-$(deploy/find-release $latest_release)}

hosts_suite=trixie
hosts_packages=dbus,iproute2,libpam-systemd,openjdk-25-jre-headless,openssh-server,sudo,systemd-container,systemd-sysv

# The cache lies outside the checkout, so that a fresh clone finds it.
hosts_cache=${XDG_CACHE_HOME:-$HOME/.cache}/flotilla/hosts
hosts_root=$hosts_cache/$hosts_suite-$(cksum <<<$hosts_packages | cut -d ' ' -f 1).tar
previous_deb=$hosts_cache/$previous_release.deb
