// node watch.js HOST:PORT,... PREFIX COUNT
//
// Prints the next COUNT changes of the keys with PREFIX. It misses none when a node fails, because it
// resumes at the next node from the last token.
const { setTimeout: sleep } = require('node:timers/promises');
const { connect } = require('./flotilla');

// Every other code is final, such as TOO_OLD. A failure without a code has not come from a node.
const RETRY = [undefined, 'UNAVAILABLE', 'BUSY'];

// A node that is not frozen or cut off sends a response at least every 5 s.
const SILENCE_MS = 15_000;

/**
 * @param {string[]} endpoints
 * @param {string} prefix
 * @returns {AsyncGenerator<{key: Buffer, value: Buffer, deleted: boolean}>}
 */
async function* changes(endpoints, prefix) {
  const nodes = endpoints.map((each) => connect('Watches', each));
  /** @type {string | undefined} */
  let token;
  for (; ; nodes.push(nodes.shift())) {
    const stream = nodes[0].Watch({ prefix, token });
    const silence = setTimeout(() => stream.cancel(), SILENCE_MS);
    try {
      for await (const response of stream) {
        if (!token) console.error('watching');
        yield* response.changes;
        token = response.token;
        silence.refresh();
      }
    } catch (failure) {
      if (!RETRY.includes(failure.metadata?.get('flotilla-code')[0])) throw failure;
    } finally {
      clearTimeout(silence);
      stream.on('error', () => {}).cancel();
    }
    await sleep(100);
  }
}

/**
 * @param {string} endpoints
 * @param {string} prefix
 * @param {string} count
 */
async function main(endpoints, prefix, count) {
  let left = Number(count);
  for await (const change of changes(endpoints.split(','), prefix)) {
    console.log(`${change.key} ${change.deleted ? 'deleted' : change.value}`);
    if (--left <= 0) break;
  }
}

main(...process.argv.slice(2));
