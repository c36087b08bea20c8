// node counter.js HOST:PORT,... KEY TIMES [LEASE]
//
// Increments KEY exactly TIMES times. One transaction then appends the sum to {KEY}/log and puts it
// into {KEY}/last, under the lease if one is given that was granted for KEY.
const { setTimeout: sleep } = require('node:timers/promises');
const { connect } = require('./flotilla');

// Every other code is final. A failure without a code has not come from a node.
const RETRY = [undefined, 'UNAVAILABLE', 'BUSY', 'NOT_LEADER', 'WRONG_OWNER', 'UNKNOWN', 'UNKNOWN_OUTCOME', 'NO_ANSWER'];

// Makes one write at a time. After an error, the write has taken effect at most once.
class Writer {
  constructor(endpoints) {
    this.nodes = endpoints.map((each) => connect('Kv', each));
    this.renewAt = 0;
  }

  async write(request) {
    // The id is chosen once, before the retries.
    const op = await this.nextId();
    return this.retry(() => this.execute({ op, ...request }));
  }

  async transact(transaction) {
    const op = await this.nextId();
    return this.retry(() => this.call('Transact', { op, ...transaction }));
  }

  async nextId() {
    if (performance.now() >= this.renewAt) {
      await this.retry(() => this.openSession());
    }
    this.seq += 1;
    return { session: this.session, seq: this.seq, first_incomplete: this.seq };
  }

  async openSession() {
    const asked = performance.now();
    const opened = await this.call('OpenSession', {});
    this.session = opened.session;
    this.seq = 0;
    this.renewAt = asked + Number(opened.remaining_nanos) / 2e6;
  }

  async execute(operation) {
    const [outcome] = (await this.call('Execute', { operations: [operation] })).outcomes;
    if (outcome.refusal) {
      const { message, code, no_space } = outcome.refusal;
      throw Object.assign(new Error(message), { refusal: no_space ? 'NO_SPACE' : code });
    }
    return outcome;
  }

  async retry(attempt) {
    const deadline = performance.now() + 60_000;
    for (;;) {
      try {
        return await attempt();
      } catch (failure) {
        const code = failure.refusal ?? failure.metadata?.get('flotilla-code')[0];
        if (failure instanceof TypeError || !RETRY.includes(code) || performance.now() > deadline) {
          this.renewAt = 0;
          throw failure;
        }
      }
      this.nodes.push(this.nodes.shift());
      await sleep(100);
    }
  }

  call(method, request) {
    return new Promise((resolve, reject) => {
      this.nodes[0][method](request, { deadline: Date.now() + 2000 }, (failure, response) =>
        failure ? reject(failure) : resolve(response));
    });
  }
}

async function main(endpoints, key, times, lease) {
  const writer = new Writer(endpoints.split(','));
  let total = '0';
  for (let i = 0; i < Number(times); i++) {
    const outcome = await writer.write({ increment: { key, delta: 1 } });
    total = outcome.increment.value;
    console.log(total);
  }
  const log = { key: `{${key}}/log`, append: `${total} ` };
  const expiry = lease && { lease: { key, id: lease } };
  const last = { key: `{${key}}/last`, put: total, expiry };
  await writer.transact({ then: [log, last] });
}

main(...process.argv.slice(2));
