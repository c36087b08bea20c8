# shellcheck shell=bash disable=SC2034
# What `prepare` makes. Read from the root of the checkout.

# The commit "Release 0.5.0". Each new feature level moves it on.
# The variable names another commit for one run.
previous_release=${PREVIOUS_RELEASE:-a01cba696c83ec4bd29c308a3a5f50ff85fb3048}

hosts_suite=bookworm
hosts_cache=$PWD/deploy/target/hosts
hosts_root=$hosts_cache/$hosts_suite.tar
previous_deb=$hosts_cache/$previous_release.deb
