# Example charter: the initial state of a ledger, set by the sharing authority (政务数据共享主管部门).
# `xinqiao genesis --charter FILE --keyring FILE` signs it, and writes genesis.json for nodes and trust.json for
# verifiers. Unknown keys are errors. Paths are relative to this file.

# The ledger's name in signatures and checkpoints. Never reuse it for another ledger.
origin: city.gov.example/ledger

# The root from `xinqiao pki init`, and the authority's certificates from `xinqiao pki issue --dept authority`.
root: ca/root.pem
sign_cert: authority/sign.pem
enc_cert: authority/enc.pem

# Code lists and prohibitions that no department can relax.
baseline: baseline.yaml

# 3, 5 or 7 members vote; the others only replicate the ledger. raft and peer are the addresses that other nodes dial.
# The administrators file has one line from `xinqiao admin key` per person. Confirm their keys by telephone.
# If a department has sent the admission files from `xinqiao init`, this short form is enough:
#   - {department: minzheng, voter: true, admission: minzheng/admission.yaml}
members:
  - department: minzheng
    name: 民政
    name_en: Civil Affairs
    uscc: 11990100MB1A000221
    voter: true
    raft: 127.0.0.1:17443
    peer: 127.0.0.1:17444
    sign_cert: minzheng/sign.pem
    enc_cert: minzheng/enc.pem
    administrators: minzheng/administrators.yaml
  - department: zhujian
    name: 住建
    name_en: Housing and Urban-Rural Development
    uscc: 11990100MB1A000330
    voter: true
    raft: 127.0.0.1:17453
    peer: 127.0.0.1:17454
    sign_cert: zhujian/sign.pem
    enc_cert: zhujian/enc.pem
    administrators: zhujian/administrators.yaml
  - department: gongan
    name: 公安
    name_en: Public Security
    uscc: 11990100MB1A000110
    voter: true
    raft: 127.0.0.1:17463
    peer: 127.0.0.1:17464
    sign_cert: gongan/sign.pem
    enc_cert: gongan/enc.pem
    administrators: gongan/administrators.yaml

# The members that cosign checkpoints: at least four, including every voter. Without this key, all members do.
# Name witnesses if there are more than about ten members.
# witnesses: [minzheng, zhujian, gongan, renshe]

# Initial share grants (共享授权), already approved through the statutory procedure.
# A view is written field:mode, or field:predicate:age>=18.
grants:
  - provider: minzheng
    requester: zhujian
    item: civil/marriage-record
    views: ["marital_status:value", "spouse_name:value"]
    purposes: [housing-eligibility]
    scenario: 住房保障资格核定
    basis: 政务数据共享条例 第二十条
    from: 2025-08-01T00:00:00+08:00
    to: 2126-01-01T00:00:00+08:00   # a placeholder: set the agreed end
