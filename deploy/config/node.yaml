# Example node configuration, read by `xinqiao serve --config /etc/xinqiao/node.yaml`.
# Unknown and duplicate keys are errors. Paths are relative to this file.
# `xinqiao manual reference/configuration` lists every key.

# Department id, as admitted by the sharing authority (政务数据共享主管部门).
department: minzheng

# real: accept identity numbers with a valid check character.
# synthetic: accept only numbers that cannot belong to anyone, for trials and training.
population: real

# From the sharing authority: the ledger's name, SM2 root certificate and first members.
genesis: genesis.json

# Ledger, Raft log and local records. Writes are fsynced before they are acknowledged, so use a fast local disk. Never
# share or copy this directory between nodes.
data: /var/lib/xinqiao/data

# Private keys, encrypted at rest. `xinqiao pki csr` creates the file and the two certificate requests.
# Only the service should be able to read passphrase_file. If it is omitted, XINQIAO_PASSPHRASE is used.
# To keep the keys out of the node's process, run `xinqiao keyring serve` and set keyring to
# unix:/run/xinqiao-keyring/agent.sock. The node then needs no passphrase.
keyring: keys.xq
passphrase_file: passphrase
sign_cert: sign.pem
enc_cert: enc.pem

# The CAs' revocation lists (from `xinqiao pki revoke`), concatenated and reloaded on change. Revoked nodes cannot
# connect, even while the ledger is unavailable. Without this file, only revocations in the ledger apply.
# crl: crl.pem

# Revocation lists for the keys of citizens and organisations (xinqiao manual privacy/citizen-keys). Without this
# file, requests under a consent signed with such a key are denied.
# person_crl: person-crl.pem
# The node can download these lists hourly. ca is the certificate of the list's signer.
# person_crl_from:
#   - {url: "http://ca.example/1.crl", ca: provincial-ca.pem}

# The root and intermediate CAs of trusted OFD seals (xinqiao manual integrate/licences). Without this file, changed
# documents are still refused, but no seal is trusted.
# seal_roots: seal-roots.pem

# The CAs of the citizen portal's OpenID Connect issuers, if the system does not trust them. Every member needs them.
# oidc_ca: oidc-ca.pem

listen:
  # Node-to-node addresses. Allow only the members' nodes to reach them.
  raft: 10.1.0.5:7443
  peer: 10.1.0.5:7444
  # HTTPS for the department's systems, officers and Prometheus.
  web: 10.1.0.5:8443
  # HTTPS for the citizen portal, at the service centre only. See docs/privacy/portal.md.
  # portal: 10.1.0.5:9443

# Behind NAT or a port forward: the addresses at which others reach the node. They default to those under listen. The
# sharing authority signs raft and peer.
# advertise:
#   raft: minzheng.example:17443
#   peer: minzheng.example:17444
#   web: minzheng.example:8443

# P-256 certificate for HTTPS, from `xinqiao pki issue --web`.
web:
  cert: web.pem
  key: web.key

# Directory with one YAML file per access rule, and restrictions.yaml, which limits the department's own requests.
rules: rules

# The items that this department publishes (xinqiao manual govern/catalogue).
catalogue: catalogue.json

# Directory of the built-in source.
vault: /var/lib/xinqiao/vault

# Mounted output of `xinqiao ledger archive`. After the retention period, `xinqiao ledger prune` removes archived
# entries from the node (xinqiao manual operate/archive). The first two periods below are the legal minimums.
# files_days applies to the attachments of replaced, revoked and expired licences.
# archives: [/srv/archive]
# retention: {records_years: 3, logs_months: 6, files_days: 30}

# Thresholds of the misuse rules (xinqiao manual govern/flags). All rules are on by default.
# flags: {subjects_per_case: 15, disabled: [off-hours]}

# Data sources, by name (xinqiao manual integrate/sources). The vault serves items that have no source. The node does
# not start if a source does not match the catalogue.
#
# sources:
#   register:
#     database:
#       url_file: register.url   # postgres://ROLE:PASSWORD@HOST/NAME
#       queries:
#         civil/marriage-record:
#           about: person   # or organisation
#           sql: >-
#             SELECT holder_id AS subject_id, status AS marital_status, spouse AS spouse_name
#             FROM marriage_register WHERE holder_id = $1
#           stored_rows: true   # no value is computed from other rows; otherwise set state or never_reloaded

# Case handlers (经办人), and supervisors (负责人) who approve access to minors' data. The list takes effect once two
# administrators have signed it with `xinqiao roster sign`. The ledger stores only salted digests.
# Set key to an SM2 public key file to let an officer sign requests; rules can require this.
# For an example, run xinqiao manual examples/sign.sh.
# Otherwise the calling system vouches for the officer.
# Set unit for the staff of a township or counter that has no node (xinqiao manual integrate/units).
operators:
  - {id: op-0417, role: case_handler}
  - {id: op-0502, role: reviewer}
  - {id: op-0601, role: supervisor}

# Systems that may call the API (xinqiao manual integrate/systems). Apply changes with `xinqiao system reload`.
# token_sm3 is the output of `printf %s TOKEN | openssl dgst -sm3` for a random token of at least 32 characters. The
# hash below is a placeholder: replace it.
# A system can instead sign requests with SM2 (RFC 9421); see xinqiao manual examples/ask.sh.
# Set key to the output of `openssl pkey -in KEY -pubout`. With signed: true, the token is refused, so a leaked token is
# useless.
# With certificates, the system must present one of them (mutual TLS).
systems:
  - name: marriage-counter
    token_sm3: "0000000000000000000000000000000000000000000000000000000000000000"
    scopes: [exchange, consent, catalogue]
    expires: "2126-01-01T00:00:00+08:00"   # a placeholder: set a date within a year
    rate: 500   # requests per second (the default)
  # - name: marriage-archive
  #   key: systems/marriage-archive.pem
  #   signed: true
  #   certificates: [systems/marriage-archive-tls.pem]
  #   scopes: [exchange]
  #   expires: "YYYY-MM-DDT00:00:00+08:00"

  # The portal scope, together with consent, lets a system act for a logged-in citizen without an officer. Never give it
  # to a system at a service counter.

  # The notice scope lists the notices and consent confirmations of the whole department. Give it only to the system
  # that contacts citizens (xinqiao manual privacy/notices).

# Telephone number or address printed in notices to citizens.
# contact: 12345

# The department's own consent texts (xinqiao manual privacy/notices).
# notices: [consent-app-1.json]

# Percentage of used consents that are sampled for a follow-up check with the citizen. The default is 10.
# call_backs: 10

# Protocol between nodes: gmtls (TLCP), or tls13 with SM2 authentication. All nodes must use the same.
channel: gmtls

# Crypto engine. auto uses both SM2 libraries; tjfoc is slower and not constant-time.
engine: auto

# debug, info, warn or error. Logs go to stderr and hold no personal data.
log_level: info
