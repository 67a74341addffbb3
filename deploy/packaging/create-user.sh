#!/bin/sh
# Creates the service users and their directories, unless they exist. Run it as root.
set -eu
getent group xinqiao >/dev/null || groupadd --system xinqiao
getent passwd xinqiao >/dev/null ||
	useradd --system --gid xinqiao --home-dir /var/lib/xinqiao --no-create-home --shell /usr/sbin/nologin xinqiao
for dir in /etc/xinqiao /var/lib/xinqiao; do
	[ -d $dir ] || install -d -o xinqiao -g xinqiao -m 0700 $dir
done

# The JDBC exporter. The node reads its files through the directory's group, of which the exporter is no member.
getent group xinqiao-export >/dev/null || groupadd --system xinqiao-export
getent passwd xinqiao-export >/dev/null || useradd --system --gid xinqiao-export --home-dir /var/lib/xinqiao-export \
	--no-create-home --shell /usr/sbin/nologin xinqiao-export
[ -d /etc/xinqiao-export ] || install -d -o root -g xinqiao-export -m 2750 /etc/xinqiao-export
[ -d /var/lib/xinqiao-export ] || install -d -o xinqiao-export -g xinqiao -m 2750 /var/lib/xinqiao-export
