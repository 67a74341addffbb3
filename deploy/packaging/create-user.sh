#!/bin/sh
# Creates the service user and its directories, unless they exist. Run it as root.
set -eu
getent group xinqiao >/dev/null || groupadd --system xinqiao
getent passwd xinqiao >/dev/null ||
	useradd --system --gid xinqiao --home-dir /var/lib/xinqiao --no-create-home --shell /usr/sbin/nologin xinqiao
for dir in /etc/xinqiao /var/lib/xinqiao; do
	[ -d $dir ] || install -d -o xinqiao -g xinqiao -m 0700 $dir
done
