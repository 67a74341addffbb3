# A list in pages, through an x-tif gateway.
# The signature follows public client code and has not met the real gateway. Paths and fields are made up.
sources:
  contributions:
    service:
      url: https://tif.example/ebus
      ca: tif-ca.pem
      gateway: {scheme: x-tif, id: "renshe", secret_file: tif.secret}
      none: {/errcode: "0", /data/total: "0"}
      found: {/errcode: "0"}
      items:
        social/contributions:
          about: person
          path: /social/contributions
          body: |
            {"idCard": "{subject}", "from": "{param.months.first:yyyyMM}", "to": "{param.months.last:yyyyMM}",
             "page": {page.number}, "size": 10}
          paging: {first: 1, total: /data/total}
          record: /data/list
          subject_omitted: true
          fields: {month: /period, employer_name: /unit/name, amount: /amount}
          optional: [employer_name]
