<soap:Envelope xmlns:soap="http://schemas.xmlsoap.org/soap/envelope/">
  <soap:Body>
    <listResponse xmlns="urn:benefits"><code>1</code></listResponse>
  </soap:Body>
</soap:Envelope>
