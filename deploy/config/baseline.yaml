# The sharing authority's baseline: the code lists that every rule and request uses, and
# what no department can relax. The charter names this file. Later versions are signed
# with `xinqiao policy baseline` and submitted at any node. Unknown keys are errors.
baseline: authority-baseline-01

# What the law sets: ages, deadlines, how long consents last and records are kept. `xinqiao
# policy profile` shows it with its articles. Every node refuses a baseline whose profile it
# does not have to the letter.
profile: {name: cn, sm3: c81ea369bca99e082b00a86e8e3ff0c5452aec2c2fb22eb5f0a22062ad8b2361}

# What data may be used for, the matters (事项) that need it, who may ask, and which
# legal bases count at all.
purposes:
  - {code: housing-eligibility, zh: 住房保障资格核定, en: Housing support eligibility}
matters:
  - {code: 000725001000, zh: 住房保障资格核定, en: Housing support eligibility}
roles:
  - {code: case_handler, zh: 经办人, en: case handler}
  - {code: reviewer, zh: 复核人, en: reviewer}
  - {code: supervisor, zh: 负责人, en: supervisor} # approves access to minors' information
bases: [consent, statutory_duty]

# Above is the most that stays permitted: never, exists, compare, predicate or mask.
forbid:
  - id: no-photo
    fields: [photo]
    above: never
    article: 个人信息保护法 第二十八条
  - id: no-id-number
    fields: [id_no, holder_id_no, spouse_id_no]
    above: compare
    article: 个人信息保护法 第六条

# The CAs (电子认证服务机构) whose certificates say which key is whose, where people and organisations
# sign consents themselves. root is the SM3 hash of the CA's root certificate (deploy/docs/privacy/citizen-keys.md):
# certifiers:
#   - {code: provincial-ca, zh: 省数字证书认证中心, en: Provincial CA, root: 64 hexadecimal digits}

# Working days are those of the State Council's notices for 2025 to 2027. Add each new
# year when its notice comes (in November), weekends within a holiday included:
# calendar:
#   - year: 2028
#     notice: the notice's document number
#     off: [2028-01-01..2028-01-03, 2028-01-25..2028-02-01]
#     work: [2028-01-23]

# Decided each time the file is read, so that a change cannot say what nobody meant.
examples:
  - allow: {dept: zhujian, item: civil/marriage-record, views: {marital_status: value}}
  - deny: {dept: zhujian, item: civil/marriage-record, views: {photo: exists}}
    because: baseline
  - deny: {dept: zhujian, item: civil/marriage-record, basis: emergency, views: {marital_status: value}}
    because: baseline
