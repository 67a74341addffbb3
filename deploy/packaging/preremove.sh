#!/bin/sh
# Stops the services on removal ("remove" for dpkg, 0 for rpm), but not on upgrade. Keys, data and the user stay.
set -eu
if { [ "$1" = remove ] || [ "$1" = 0 ]; } && [ -d /run/systemd/system ]; then
	for unit in /usr/lib/systemd/system/xinqiao*; do
		systemctl disable --now "${unit##*/}"
	done
fi
