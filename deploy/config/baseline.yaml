# Example baseline: the sharing authority's code lists, and prohibitions that no department can relax.
# The charter names the first version. Sign later versions with `xinqiao policy baseline` and submit them at any node.
# Unknown keys are errors.
baseline: authority-baseline-01

# The legal profile: ages, deadlines, consent durations and retention periods (see `xinqiao policy profile`). The
# signing command adds its hash, and a node refuses the baseline unless it has exactly that profile.
profile: cn

# Permitted purposes, matters (事项), roles and legal bases.
purposes:
  - {code: housing-eligibility, zh: 住房保障资格核定, en: Housing support eligibility}
matters:
  - {code: 000725001000, zh: 住房保障资格核定, en: Housing support eligibility}
roles:
  - {code: case_handler, zh: 经办人, en: case handler}
  - {code: reviewer, zh: 复核人, en: reviewer}
  - {code: supervisor, zh: 负责人, en: supervisor} # approves access to minors' information
bases: [consent, statutory_duty]

# "above" is the most revealing mode that remains permitted: never, exists, compare, predicate or mask.
forbid:
  - id: no-photo
    fields: [photo]
    above: never
    article: 个人信息保护法 第二十八条
  - id: no-id-number
    fields: [id_no, holder_id_no, spouse_id_no]
    above: compare
    article: 个人信息保护法 第六条

# CAs (电子认证服务机构) trusted to certify the keys with which citizens and organisations sign consents. root is the
# SM3 hash of the CA's root certificate (xinqiao manual privacy/citizen-keys).
# certifiers:
#   - {code: provincial-ca, zh: 省数字证书认证中心, en: Provincial CA, root: 64 hexadecimal digits}

# The State Council's holiday schedules for 2025 to 2027 are built in. Add each later year when it is announced in
# November, including the weekends within a holiday.
# calendar:
#   - year: 2028
#     notice: the notice's document number
#     off: [2028-01-01..2028-01-03, 2028-01-25..2028-02-01]
#     work: [2028-01-23]

# Test cases, evaluated whenever this file is loaded, to catch unintended changes.
examples:
  - allow: {item: civil/marriage-record, views: {marital_status: value}}
  - deny: {item: civil/marriage-record, views: {photo: exists}}
    because: baseline
  - deny: {item: civil/marriage-record, basis: emergency, views: {marital_status: value}}
    because: baseline
