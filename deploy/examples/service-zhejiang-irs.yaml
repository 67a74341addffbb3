# A query through Zhejiang's IRS gateway, signed with a request secret that the node fetches and renews.
# The signature follows public client code and has not met the real gateway. Paths and fields are made up.
sources:
  annual:
    service:
      url: https://irs.example/restapi/prod
      ca: irs-ca.pem
      gateway: {scheme: zhejiang-irs, id: "ACCESS-KEY", secret_file: irs.secret}
      secrets:
        app: {file: app.secret}
      signatures:
        login: {hash: md5, text: "APP-KEY{secret.app}{request.milliseconds}"}
        query: {hash: md5, text: "APP-KEY{login.token}{request.milliseconds}"}
      login:
        path: /app/refreshTokenByKey.htm
        form: {appKey: APP-KEY, requestTime: "{request.milliseconds}", sign: "{signature.login}"}
        token: /datas/requestSecret
        expires_at: /datas/requestSecretEndTime
      none: {/code: "00", /dataCount: "0"}
      found: {/code: "00"}
      items:
        tax/annual-income:
          about: person
          path: "/IC0001/income?year={param.year}&idCard={subject}&kind=综合所得\
            &appKey=APP-KEY&requestTime={request.milliseconds}&sign={signature.query}"
          never_pages: true   # one response has all rows
          record: /datas
          subject: /idCard
          fields: {year: /year, taxable_income: /income}
