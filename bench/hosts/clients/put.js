// Puts a key inside and one outside app/ with each kind of login, and prints the results.
const {readFileSync: read} = require('node:fs');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

const [endpoint, protos] = process.argv.slice(2);
const {Kv} = grpc.loadPackageDefinition(loader.loadSync('flotilla/v1/kv.proto', {includeDirs: [protos]})).flotilla.v1;

async function putBoth(authorization, ...identity) {
  const kv = new Kv(endpoint, grpc.credentials.createSsl(read('certs/ca.crt'), ...identity), {'grpc.enable_http_proxy': 0});
  const headers = new grpc.Metadata();
  if (authorization) headers.set('authorization', authorization);
  const put = key => new Promise(done =>
    kv.put({key: Buffer.from(key), value: Buffer.from('v')}, headers, error => done(grpc.status[error?.code ?? 0])));
  process.stdout.write(`${await put('app/node')} ${await put('other')};`);
  kv.close();
}

(async () => {
  await putBoth('', read('certs/ada.key'), read('certs/ada.crt'));
  await putBoth(`Basic ${Buffer.from(`ada:${read('ada.password')}`).toString('base64')}`);
  await putBoth(`Bearer ${read('ada.token', 'utf8').trim()}`);
  await putBoth('');
})();
