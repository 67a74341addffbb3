#!/bin/sh
# Nothing is started or restarted: a new node has no configuration, and nodes are upgraded one at a time.
set -eu
sh /usr/share/xinqiao/create-user.sh
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
fi
