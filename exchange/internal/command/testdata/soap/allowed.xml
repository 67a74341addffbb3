<soap:Envelope xmlns:soap="http://schemas.xmlsoap.org/soap/envelope/">
  <soap:Body>
    <listResponse xmlns="urn:benefits">
      <code>0</code>
      <payment xq-repeat="rows"><day>{day:yyyyMMdd}</day><office>{office}</office></payment>
    </listResponse>
  </soap:Body>
</soap:Envelope>
