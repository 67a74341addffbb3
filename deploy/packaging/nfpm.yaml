# The .deb and .rpm packages. dist.sh sets the variables.
name: xinqiao
version: ${VERSION}
arch: ${ARCH}
section: net
maintainer: Xinqiao maintainers
license: Apache-2.0
description: |
  Audited data exchange between government departments
  Xinqiao exchanges certified data using SM2, SM3 and SM4, and records every
  access in a replicated ledger. This package contains the node, the
  command-line tools, the offline verifier xqverify, the loader for
  cryptographic devices, and the signer and verify pages for officers' browsers.

contents:
  - {src: "${STAGE}", dst: /usr, type: tree, expand: true}
  - {src: "${ZSH_COMPLETION}", dst: /usr/share/zsh/vendor-completions/_xinqiao, packager: deb, expand: true}
  - {src: "${ZSH_COMPLETION}", dst: /usr/share/zsh/site-functions/_xinqiao, packager: rpm, expand: true}

scripts:
  postinstall: deploy/packaging/postinstall.sh
  preremove: deploy/packaging/preremove.sh

overrides:
  deb:
    depends: [passwd]
  rpm:
    depends: [/usr/sbin/useradd]

deb:
  compression: gzip:6 # level 9 takes five times as long

rpm:
  buildhost: localhost
