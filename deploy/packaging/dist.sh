#!/bin/sh
# Replaces dist/ with archives, packages and checksums. `make dist` runs it. It needs GNU tar, and zip for Windows.
#
# usage: dist.sh NFPM_MODULE OS/ARCH...
set -eu
nfpm=$1
shift
umask 022
VERSION=$(sed -n 's/^const Version = "\(.*\)"$/\1/p' ledger/buildinfo/buildinfo.go)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
export VERSION SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rm -rf dist
mkdir dist
dist=$PWD/dist

reset_times() { find "$work" -exec touch -d "@$SOURCE_DATE_EPOCH" {} +; }

for platform; do
	os=${platform%/*} arch=${platform#*/}
	name=xinqiao_${VERSION}_${os}_$arch
	echo "building $name" >&2
	deploy/packaging/stage.sh "$work/$name" /usr/local "$os" "$arch"
	cp "$work/$name"/share/xinqiao/xinqiao-*.html "$dist" # the same on every platform; officers need nothing else
	reset_times
	if [ "$os" = windows ]; then
		(cd "$work" && find "$name" -type f | sort | zip -qX "$dist/$name.zip" -@)
	else
		tar -C "$work" --sort=name --format=ustar --owner=0 --group=0 --numeric-owner -I 'gzip -n' \
			-cf "$dist/$name.tar.gz" "$name"
	fi
	if [ "$os" = linux ]; then
		sed -i 's|/usr/local/|/usr/|' "$work/$name"/lib/systemd/system/*
		mv "$work/$name/share/zsh/site-functions/_xinqiao" "$work" # its place depends on the distribution
		rm -r "$work/$name/share/zsh"
		reset_times
		for format in deb rpm; do
			ARCH=$arch STAGE=$work/$name ZSH_COMPLETION=$work/_xinqiao go run "$nfpm" package \
				--config deploy/packaging/nfpm.yaml --packager $format --target "$dist/$name.$format" >/dev/null
		done
	fi
	rm -r "${work:?}/$name"
done
(cd dist && sha256sum xinqiao[_-]* >SHA256SUMS)
ls dist
