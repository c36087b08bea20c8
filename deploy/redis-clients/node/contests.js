// Two clients at different nodes contend for locks and limiters. The script `run` has the rules.
const assert = require("node:assert/strict");
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");

const KEYS = 16;
const LIMIT = 3;
const ADMITTED_BY_VISIT = [2, 1, 0];

/** @typedef {(key: string) => Promise<{release(): Promise<unknown>} | null>} TryLock */
/** @typedef {(key: string) => Promise<boolean>} Admit */

/**
 * The last round begins after the faults.
 * @param {string} stop
 */
function* rounds(stop) {
  for (let round = 0, isLast = false; !isLast; round++) {
    isLast = fs.existsSync(stop);
    yield round;
  }
}

async function* keys() {
  for (let key = 0; key < KEYS; key++) {
    await sleep(50);
    yield String(key);
  }
}

/** @type {(name: string, sides: TryLock[], stop: string) => Promise<void>} */
async function forLocks(name, sides, stop) {
  const held = new Map();
  for (const round of rounds(stop)) {
    for await (const key of keys()) {
      const locks = await Promise.all(sides.map((side) => side(key)));
      const holders = locks.filter(Boolean);
      assert.equal(holders.length, 1, `${name}: ${key} has ${holders.length} holders in round ${round}`);
      held.set(key, { lock: holders[0], loser: sides[locks.indexOf(null)] });
    }
    for await (const key of keys()) {
      const { lock, loser } = held.get(key);
      assert.ok(!(await loser(key)), `${name}: ${key} has a second holder in round ${round}`);
      await lock.release();
    }
  }
  console.log(`works: ${name}`);
}

/** @type {(name: string, sides: Admit[], stop: string) => Promise<void>} */
async function forLimiters(name, sides, stop) {
  for (const round of rounds(stop)) {
    for (const wanted of ADMITTED_BY_VISIT) {
      for await (const key of keys()) {
        const answers = await Promise.all(sides.map((side) => side(`${round}-${key}`)));
        const admitted = answers.filter(Boolean).length;
        assert.equal(admitted, wanted, `${name}: ${key} admitted ${admitted}, not ${wanted}`);
      }
    }
  }
  console.log(`works: ${name}`);
}

module.exports = { LIMIT, rounds, forLocks, forLimiters };
