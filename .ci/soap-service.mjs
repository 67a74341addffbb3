// A marriage registry as a SOAP 1.1 service, for the tests of service sources.
// Usage: node soap-service.mjs CERT KEY PASSWORD RECORDS. RECORDS is a JSON object that maps identifiers to entries,
// or to null for a fault. It prints its URL, and runs until its standard input ends.
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {createServer} from 'node:https';
import process from 'node:process';

import soap from 'soap';

const wsdl = `<definitions xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/"
    xmlns:xs="http://www.w3.org/2001/XMLSchema" xmlns:tns="urn:registry" targetNamespace="urn:registry">
  <types>
    <xs:schema targetNamespace="urn:registry" elementFormDefault="qualified">
      <xs:element name="query"><xs:complexType><xs:sequence>
        <xs:element name="password" type="xs:string"/>
        <xs:element name="idCard" type="xs:string"/>
      </xs:sequence></xs:complexType></xs:element>
      <xs:element name="queryResponse"><xs:complexType><xs:sequence>
        <xs:element name="code" type="xs:int"/>
        <xs:element name="idCard" type="xs:string"/>
        <xs:element name="entry" minOccurs="0" maxOccurs="unbounded"><xs:complexType>
          <xs:sequence>
            <xs:element name="date" type="xs:string"/>
            <xs:element name="spouse" type="xs:string"/>
            <xs:element name="office" type="xs:string" minOccurs="0"/>
          </xs:sequence>
          <xs:attribute name="type" type="xs:string"/>
        </xs:complexType></xs:element>
      </xs:sequence></xs:complexType></xs:element>
    </xs:schema>
  </types>
  <message name="queryIn"><part name="parameters" element="tns:query"/></message>
  <message name="queryOut"><part name="parameters" element="tns:queryResponse"/></message>
  <portType name="Marriages">
    <operation name="query"><input message="tns:queryIn"/><output message="tns:queryOut"/></operation>
  </portType>
  <binding name="MarriagesBinding" type="tns:Marriages">
    <soap:binding style="document" transport="http://schemas.xmlsoap.org/soap/http"/>
    <operation name="query">
      <soap:operation soapAction="urn:registry/query"/>
      <input><soap:body use="literal"/></input>
      <output><soap:body use="literal"/></output>
    </operation>
  </binding>
  <service name="Registry">
    <port name="Marriages" binding="tns:MarriagesBinding">
      <soap:address location="https://127.0.0.1/ws/marriages"/>
    </port>
  </service>
</definitions>`;

const [cert, key, password, recordsJSON] = process.argv.slice(2);
/** @type {Record<string, object[] | null>} */
const records = JSON.parse(recordsJSON);

/**
 * Looks up one person.
 * @param {{password: string, idCard: string}} request
 * @returns {object}
 */
function query(request) {
  const entry = records[request.idCard];
  if (request.password !== password || entry === null) {
    throw {Fault: {faultcode: 'soap:Server', faultstring: 'the query failed'}};
  }
  return entry ? {code: 0, idCard: request.idCard, entry} : {code: 1, idCard: request.idCard};
}

const server = createServer({cert: readFileSync(cert), key: readFileSync(key)}).listen(0, '127.0.0.1');
await once(server, 'listening');
await new Promise((ready) => soap.listen(server, '/ws/marriages', {Registry: {Marriages: {query}}}, wsdl, ready));
process.stdin.on('end', () => process.exit()).resume();
process.stdout.write(`https://127.0.0.1:${server.address().port}\n`);
