# One department's node: /etc/xinqiao/node.yaml. `xinqiao serve --config FILE`
# reads it. An unknown or duplicate key is an error, so a misspelt limit never
# silently means "none". Paths are relative to this file.

# As the sharing authority (政务数据共享主管部门) admitted this department.
department: minzheng

# real: identity numbers with a right check character. synthetic: only numbers
# that cannot be anybody's; for trials and training.
population: real

# From the authority: the ledger's origin, the SM2 root, the first members.
genesis: genesis.json

# Ledger, replicated log and outbox. Fast, local, and never shared or copied
# between nodes; everything that is acknowledged was fsynced here first.
data: /var/lib/xinqiao/data

# Private keys, encrypted at rest. `xinqiao pki csr` makes the file and asks the CA
# for the two certificates. The passphrase comes from a file that only the service
# reads, or from XINQIAO_PASSPHRASE when passphrase_file is left out. With
# keyring: unix:/run/xinqiao-keyring/agent.sock the keys are in the process of
# `xinqiao keyring serve`, never in this one, and no passphrase is needed here.
keyring: keys.xq
passphrase_file: passphrase
sign_cert: sign.pem
enc_cert: enc.pem

# The CAs' revocation lists, one after another in one file (`xinqiao pki revoke`
# writes a CA's). Whom they name is not admitted, even while the ledger cannot be
# asked. Read again when it changes. Left out: the ledger alone decides.
# crl: crl.pem

# The revocation lists of the CAs that certify people's and organisations' own keys, in one
# file (deploy/docs/privacy/citizen-keys.md). Left out: nothing is given on a consent that somebody has signed with one.
# person_crl: person-crl.pem
# Named with where they are published, the node fetches them itself, every hour; ca is the
# certificate of who signs the list.
# person_crl_from:
#   - {url: "http://ca.example/1.crl", ca: provincial-ca.pem}

listen:
  # Between departments, GM TLS; the addresses with which the authority admitted
  # this node. Let only the members' nodes reach them.
  raft: 10.1.0.5:7443
  peer: 10.1.0.5:7444
  # This department's own systems, officers and Prometheus, HTTPS.
  web: 10.1.0.5:8443

# For HTTPS, an ordinary P-256 certificate: `xinqiao pki issue --web`.
web:
  cert: web.pem
  key: web.key

# What this department gives, to whom and for what: one YAML file for an item,
# and restrictions.yaml, which binds its own staff when they ask others.
rules: rules

# What this department holds, as the others read it in the catalogue: see deploy/docs/govern/catalogue.md.
catalogue: catalogue.json

# The built-in source of certified materials.
vault: /var/lib/xinqiao/vault

# Directories that `xinqiao ledger archive` has written, mounted for reading: what is older than the
# time of retention can be left to them, with `xinqiao ledger prune` (deploy/docs/operate/archive.md). The first two
# numbers are the least that the law allows; the files are those of licences that have ended.
# archives: [/srv/archive]
# retention: {records_years: 3, logs_months: 6, files_days: 30}

# This department's own systems, each under a name for logs: they have the items that they
# name, and the vault has the others. deploy/docs/integrate/sources.md shows PostgreSQL, MariaDB and an HTTPS
# service. What does not fit the catalogue keeps the node from starting, and says why.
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

# Who may be named as handling a case (经办人) or, in the role of supervisor, as having
# approved access to a minor's information (负责人). The ledger gets salted digests.
# Nobody may ask until two administrators have signed the list: xinqiao roster sign.
# With a key, the file of an SM2 public key, somebody can sign questions themselves; rules can
# demand that. Without one the calling system says who asks. deploy/examples/sign.sh signs.
# Somebody of a township or a counter without a node of its own has unit: and its name, as
# people read it (deploy/docs/integrate/units.md).
operators:
  - {id: op-0417, role: case_handler}
  - {id: op-0502, role: reviewer}
  - {id: op-0601, role: supervisor}

# The department's systems. token_sm3 is what `printf %s TOKEN | openssl dgst -sm3`
# prints for a random token of 32 characters or more; the token itself is only in
# the system that uses it. Nobody knows a token for this one: replace it.
# A system can sign its requests with SM2 (RFC 9421) instead: key is its public key,
# as `openssl pkey -in KEY -pubout` writes it; KEY itself never leaves the system.
# With signed: true its token, if there is one, is not accepted. Then nothing that a
# node or a log holds can be used to ask. deploy/examples/ask.sh is such a system.
# With certificates it has to show one of them when it connects (mutual TLS).
# `xinqiao system reload` puts changes here in force (deploy/docs/integrate/systems.md).
systems:
  - name: marriage-counter
    token_sm3: "0000000000000000000000000000000000000000000000000000000000000000"
    scopes: [exchange, consent, catalogue]
    expires: "2027-06-30T00:00:00+08:00"
    rate: 500   # requests a second, as if left out
  # - name: marriage-archive
  #   key: systems/marriage-archive.pem
  #   signed: true
  #   certificates: [systems/marriage-archive-tls.pem]
  #   scopes: [exchange]
  #   expires: "2027-06-30T00:00:00+08:00"

  # With the scope portal, beside consent, a system may say that a person has logged in to it
  # themselves, and so consents or looks at their consents without any officer. Give it to no
  # system at a counter.

  # With the scope notice a system gets what people have to be told about what any system
  # of the department has asked, and which consents to ask them about (deploy/docs/privacy/notices.md). Nothing
  # else needs it.

# Where people reach this department about their data; it stands in those notices.
# contact: 12345

# Texts of this department's own that people are shown before they consent (deploy/docs/privacy/notices.md).
# notices: [consent-app-1.json]

# About how many in a hundred of the consents on which this department has given something it asks
# the people themselves afterwards, by the system with the scope notice (deploy/docs/privacy/notices.md). 10 when missing.
# call_backs: 10

# The protocol between nodes: gmtls (TLCP), or tls13 with the identities proven by
# SM2 inside it. All nodes of an exchange need the same.
channel: gmtls

# auto: both SM2 libraries, each for what it is better at. tjfoc: that one only.
engine: auto

# debug, info, warn or error. Logs go to stderr and hold no personal data.
log_level: info
