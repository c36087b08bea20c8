// Increments a key exactly TIMES times: node counter.js HOST:PORT,... KEY TIMES
const { setTimeout: sleep } = require('node:timers/promises');
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

// Sessions and versions have 64 bits, which a Number would round.
const options = { includeDirs: ['proto'], longs: String, enums: String, defaults: true };
const { Kv } = grpc.loadPackageDefinition(loader.loadSync('flotilla/v1/kv.proto', options)).flotilla.v1;

const FINAL = ['INVALID_ARGUMENT', 'SESSION_EXPIRED', 'STALE', 'UNAUTHENTICATED', 'PERMISSION_DENIED'];

// Makes one write at a time. After an error, the write has taken effect at most once.
class Writer {
  constructor(endpoints) {
    this.nodes = endpoints.map((each) => new Kv(each, grpc.credentials.createInsecure()));
    this.renewAt = 0;
  }

  async write(request) {
    if (performance.now() >= this.renewAt) {
      await this.retry(() => this.openSession());
    }
    this.seq += 1;
    // The id is chosen once, before the retries.
    const op = { session: this.session, seq: this.seq, firstIncomplete: this.seq };
    return this.retry(() => this.execute({ op, ...request }));
  }

  async openSession() {
    const asked = performance.now();
    const opened = await this.call('OpenSession', {});
    this.session = opened.session;
    this.seq = 0;
    this.renewAt = asked + Number(opened.remainingNanos) / 2e6;
  }

  async execute(operation) {
    const [outcome] = (await this.call('Execute', { operations: [operation] })).outcomes;
    if (outcome.refusal) {
      throw Object.assign(new Error(outcome.refusal.message), { refusal: outcome.refusal.code });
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
        if (FINAL.includes(code) || performance.now() > deadline) {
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

async function main(endpoints, key, times) {
  const writer = new Writer(endpoints.split(','));
  for (let i = 0; i < Number(times); i++) {
    const outcome = await writer.write({ increment: { key: Buffer.from(key), delta: 1 } });
    console.log(outcome.increment.value);
  }
}

main(...process.argv.slice(2));
