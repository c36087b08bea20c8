// node flotilla.test.js HOST:PORT
//
// Checks flotilla.js against a node. The script check runs it.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { promisify } = require('node:util');
const { connect } = require('./flotilla');

const kv = connect('Kv', process.argv[2]);
const call = (method, request) => promisify(kv[method])(request);
const text = async (key) => String((await call('Get', { key })).value);

async function stringsAreText() {
  await call('Put', { key: 'user/1', value: 'ada' });
  await call('put', { key: 'user/2', value: 'bob' });
  assert.equal(await text(Buffer.from('user/1')), 'ada');
  await call('Transact', { then: [{ key: 'user/3', put: 'zoë' }] });
  assert.equal(await text(Buffer.from('user/3')), 'zoë');

  const batch = kv.Batch();
  assert.throws(() => batch.write({ operations: [{ remainingNanos: 1 }] }), /remainingNanos is no field/);
  batch.resume().end();
  await once(batch, 'end');
}

async function nothingIsDropped() {
  const put = { key: 'user/1', value: 'eve', expiry: { never: true } };
  assert.equal((await call('PutWith', { ...put, if_version: 0 })).stored, false);
  for (const [method, request, reason] of [
    ['PutWith', { ...put, ifVersion: 0 }, /PutWith.ifVersion is no field/],
    ['PutWith', { ...put, expiry: { ttlMs: 5 } }, /PutWith.expiry.ttlMs is no field/],
    ['PutWith', { ...put, if_version: 2 ** 53 }, /exact integer/],
    ['PutWith', { ...put, if_version: -1 }, /out of range/],
    ['Put', { key: 'user/1', value: 5 }, /string or a Buffer/],
    ['Get', { key: 'user/1', level: 'stale' }, /cannot be stale/],
    ['Increment', { key: 'n', delta: 1, op: { seq: 1 } }, /Increment.op is no field/],
  ]) {
    await assert.rejects(call(method, request), reason);
  }
  assert.equal(await text('user/1'), 'ada');
}

async function theNodeRefusesWhatWouldBeWrong() {
  const { session } = await call('OpenSession', {});
  const op = { session, seq: 1, first_incomplete: 1 };
  const add = async (key) => (await call('Execute', { operations: [{ op, increment: { key, delta: 1 } }] })).outcomes[0];
  assert.equal((await add('{id}a')).increment.value, '1');
  assert.equal((await add('{id}b')).refusal?.code, 'INVALID_ARGUMENT');
  assert.equal((await add('{id}a')).increment.value, '1');

  for (const method of ['Scan', 'Count']) {
    await assert.rejects(call(method, { prefix: 'user/', from: '2', limit: 9 }), /INVALID_ARGUMENT: 'from' is a whole key/);
  }
  assert.equal((await call('Count', { prefix: 'user/', to: 'user0' })).count, '3');
}

stringsAreText().then(nothingIsDropped).then(theNodeRefusesWhatWouldBeWrong);
