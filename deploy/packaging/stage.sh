#!/bin/sh
# Builds the programs and offline pages, and writes everything that is installed into DIR. The systemd units expect DIR
# to end up at PREFIX. Run it in the repository's root.
#
# usage: stage.sh DIR PREFIX OS ARCH
set -eu
dir=$1 prefix=$2 os=$3 arch=$4
umask 022

# The same commit and Go version give the same bytes, whatever the caller's Go settings.
export GOFLAGS="-trimpath '-gcflags=all=-dwarf=false -c=1'"
export CGO_ENABLED=0 GOAMD64=v1 GOARM64=v8.0 GOEXPERIMENT='' LC_ALL=C
host_os=$(go env GOHOSTOS) host_arch=$(go env GOHOSTARCH)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# put DIRECTORY FILE... copies those of the files that exist.
put() {
	to=$dir/$1
	shift
	for file; do
		if [ -e "$file" ]; then
			mkdir -p "$to"
			install -m 644 "$file" "$to"
		fi
	done
}

set -- ./cmd/xinqiao ./cmd/xqverify
if [ "$os" = linux ]; then
	set -- "$@" ./crypto/internal/sdf/xinqiao-sdf # needs glibc at run time; the others are static
fi
mkdir -p "$dir/bin"
GOOS=$os GOARCH=$arch go build -ldflags='-s -w' -o "$dir/bin/" "$@"
GOOS=$host_os GOARCH=$host_arch go run ./exchange/internal/oversight/offline/build "$dir/share/xinqiao" "$scratch"

put share/xinqiao/java deploy/java/pom.xml
put share/xinqiao/java/src/main/java/xinqiao/client deploy/java/src/main/java/xinqiao/client/*.java
put share/xinqiao/java/exporter deploy/java/exporter/*
put share/doc/xinqiao README.md README.zh-CN.md LICENSE deploy/CHANGELOG*.md
{
	echo "Go $(go env GOROOT)"
	format='{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}} {{.Dir}}{{end}}{{end}}'
	{
		GOOS=$os GOARCH=$arch go list -deps -f "$format" "$@"
		GOOS=js GOARCH=wasm go list -deps -f "$format" ./exchange/internal/oversight/offline/wasm/...
	} | sort -u
} | while read -r module source; do
	for file in "$source"/LICEN[CS]E* "$source"/NOTICE* "$source"/COPYING*; do
		if [ -f "$file" ]; then
			printf '\n==== %s: %s ====\n\n' "$module" "${file##*/}"
			cat "$file"
		fi
	done
done >"$dir/share/doc/xinqiao/THIRD-PARTY-LICENSES"

# completion SHELL FILE
completion() {
	mkdir -p "$dir/share/${2%/*}"
	"$generator" completion "$1" >"$dir/share/$2"
}
generator=$dir/bin/xinqiao
if [ "$os/$arch" != "$host_os/$host_arch" ]; then
	generator=$scratch/xinqiao
	GOOS=$host_os GOARCH=$host_arch go build -ldflags='-s -w' -o "$generator" ./cmd/xinqiao
fi
if [ "$os" = windows ]; then
	completion powershell powershell/xinqiao.ps1
	exit
fi
completion bash bash-completion/completions/xinqiao
completion zsh zsh/site-functions/_xinqiao
completion fish fish/vendor_completions.d/xinqiao.fish

if [ "$os" = linux ]; then
	mkdir -p "$dir/lib/systemd/system"
	for unit in deploy/systemd/*.service deploy/systemd/*.timer; do
		if [ -e "$unit" ]; then
			sed -e "s|=/usr/bin/xinqiao |=$prefix/bin/xinqiao |" -e "s|file:/usr/share/|file:$prefix/share/|" \
				"$unit" >"$dir/lib/systemd/system/${unit##*/}"
		fi
	done
	put share/xinqiao deploy/packaging/create-user.sh deploy/packaging/Containerfile deploy/packaging/compose.yaml
	put share/xinqiao/prometheus deploy/prometheus/prometheus.yml deploy/prometheus/*.rules.yml
	put share/xinqiao/grafana deploy/grafana/*.json
	put share/xinqiao/haproxy deploy/haproxy/*
	put share/xinqiao/nginx deploy/nginx/*
fi
