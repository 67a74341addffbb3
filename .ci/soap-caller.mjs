// An old system whose SOAP client is generated from its service's WSDL, for the tests of endpoints.
// Usage: node soap-caller.mjs WSDL IDS [URL HEADERS]. IDS is a JSON list, and HEADERS a JSON object. Without a URL it
// calls the old service, which it starts itself. It prints one line for each identifier.
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {createServer} from 'node:http';
import process from 'node:process';

import soap from 'soap';

const [wsdl, idsJSON, url, headersJSON = '{}'] = process.argv.slice(2);
const ids = JSON.parse(idsJSON);

// The old service has payments for the first two identifiers and none for the third. It refuses any other.
function list({sfzh}) {
  const response = [
    {code: 0, payment: [{day: '20170520', office: '东城 & <西城>'}, {day: '20180105'}]},
    {code: 0, payment: [{day: '20191231', office: '南城'}]},
    {code: 1},
  ][ids.indexOf(sfzh)];
  if (!response) {
    throw {Fault: {faultcode: 'soap:Client', faultstring: 'refused', statusCode: 500}};
  }
  return response;
}

async function startOldService() {
  const server = createServer().listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const services = {Benefits: {Payments: {list}}};
  await new Promise((ready) => soap.listen(server, '/payments', services, readFileSync(wsdl, 'utf8'), ready));
  return `http://127.0.0.1:${server.address().port}/payments`;
}

const client = await soap.createClientAsync(wsdl, {endpoint: url ?? await startOldService()});
for (const [name, value] of Object.entries(JSON.parse(headersJSON))) {
  client.addHttpHeader(name, value);
}
for (const sfzh of ids) {
  try {
    const [result] = await client.listAsync({sfzh}, {proxy: false});
    process.stdout.write(`${JSON.stringify(result)}\n`);
  } catch (error) {
    const fault = error.root?.Envelope?.Body?.Fault;
    if (!fault) {
      throw error;
    }
    process.stdout.write(`fault ${fault.faultcode}\n`);
    process.stderr.write(`${fault.faultstring}\n`);
  }
}
