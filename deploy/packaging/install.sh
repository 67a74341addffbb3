#!/bin/sh
# Installs for this machine under DESTDIR/PREFIX. `make install` runs it.
#
# usage: install.sh DESTDIR PREFIX
set -eu
destdir=$1 prefix=$2
umask 022
case $prefix in
'') echo 'make install: PREFIX is empty; set it to a directory such as /usr/local' >&2 && exit 2 ;;
\~ | \~/*) prefix=$HOME${prefix#?} ;; # some shells do not expand PREFIX=~
/*) ;;
*) prefix=$PWD/$prefix ;;
esac
if ! mkdir -p "$destdir$prefix/bin" || [ ! -w "$destdir$prefix/bin" ]; then
	echo "make install: cannot write to $destdir$prefix/bin; run it as root, or set PREFIX=~/.local" >&2
	exit 1
fi

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
echo 'building xinqiao and xqverify (the first time this takes some minutes)' >&2
deploy/packaging/stage.sh "$stage" "$prefix" "$(go env GOHOSTOS)" "$(go env GOHOSTARCH)"

# install(1) replaces a running program, and existing directories keep their modes.
(cd "$stage" && find . -type f) | while read -r file; do
	mode=644
	case $file in ./bin/*) mode=755 ;; esac
	mkdir -p "$destdir$prefix/${file%/*}"
	install -m $mode "$stage/$file" "$destdir$prefix/$file"
done
echo "installed in $destdir$prefix; next: $prefix/bin/xinqiao manual operate/install" >&2
