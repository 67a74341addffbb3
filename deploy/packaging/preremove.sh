#!/bin/sh
# Stops the services on removal ("remove" for dpkg, 0 for rpm), but not on upgrade. Keys, data and the user stay.
set -eu
if { [ "$1" = remove ] || [ "$1" = 0 ]; } && [ -d /run/systemd/system ]; then
	for unit in /usr/lib/systemd/system/xinqiao*; do
		name=${unit##*/}
		case $name in
		*@.*) # a template itself cannot be stopped
			systemctl stop "${name%@*}@*.${name##*.}"
			systemctl disable "$name"
			;;
		*) systemctl disable --now "$name" ;;
		esac
	done
fi
