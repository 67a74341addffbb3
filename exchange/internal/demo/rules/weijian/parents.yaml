# 哪些部门可以核实某人是不是孩子的父母。
# The departments that may check whether somebody is a child's parent.
rule: weijian-parents-01
item: health/birth-certificate
provider: weijian
to:
  - {dept: renshe, matters: [000799001000]}
  - {dept: gongan, matters: [000799001000]}
  - {dept: zhujian, matters: [000799001000]}
  - {dept: shuiwu, matters: [000799001000]}
purposes: [own-record]
basis: [subject_request]
fields:
  mother_id_no: compare
  father_id_no: compare
  born_on: compare
limits: {per_case: 10, batch: 1}
retain: P1D
onward: deny
valid: {from: 2025-08-01, to: 2126-01-01}
examples:
  - allow: {age: 6, views: {mother_id_no: compare, father_id_no: compare}}
  - allow: {dept: gongan, age: 6, views: {mother_id_no: compare, father_id_no: compare}}
  - deny: {dept: minzheng, views: {mother_id_no: compare, father_id_no: compare}}
    because: no_rule
  - deny: {views: {mother_id_no: value}}
    because: field
  - deny: {views: {child_name: value}}
    because: field
