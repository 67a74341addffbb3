# A SOAP 1.1 service. Copy this into node.yaml; see xinqiao manual integrate/services.
sources:
  marriages:
    service:
      url: https://registry.example
      ca: registry-ca.pem
      secrets:
        password: {file: registry.secret}
      items:
        civil/marriage-history:
          about: person
          path: /ws/marriages
          headers: {SOAPAction: '"urn:registry/query"'}
          body: |
            <s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/">
              <s:Body>
                <query xmlns="urn:registry">
                  <password>{secret.password}</password>
                  <idCard>{subject}</idCard>
                </query>
              </s:Body>
            </s:Envelope>
          none: {/Envelope/Body/queryResponse/code: "1"}
          found: {/Envelope/Body/queryResponse/code: "0"}
          record: /Envelope/Body/queryResponse/entry
          subject: $/Envelope/Body/queryResponse/idCard
          fields: {registered_on: /date, event: /@type, spouse_name: /spouse, registry: /office}
          optional: [registry]
          never_pages: true   # one response has all entries
          codes:
            event: {IA: marriage, IB: divorce}
