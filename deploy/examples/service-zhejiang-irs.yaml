# A query through Zhejiang's IRS gateway.
# The signature follows public client code and has not met the real gateway. Paths and fields are made up.
sources:
  annual:
    service:
      url: https://irs.example/restapi/prod
      ca: irs-ca.pem
      gateway: {scheme: zhejiang-irs, id: "ACCESS-KEY", secret_file: irs.secret}
      none: {/code: "00", /dataCount: "0"}
      found: {/code: "00"}
      items:
        tax/annual-income:
          about: person
          path: /IC0001/income?year={param.year}&idCard={subject}&kind=综合所得
          record: /datas
          subject: /idCard
          fields: {year: /year, taxable_income: /income}
