<soap:Envelope xmlns:soap="http://schemas.xmlsoap.org/soap/envelope/">
  <soap:Body>
    <list xmlns="urn:benefits"><sfzh>{subject}</sfzh></list>
  </soap:Body>
</soap:Envelope>
