// The counters of the script `run`.
const assert = require("node:assert");
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");

/** @type {(name: string, client: {incr: (key: string) => Promise<number>}, stop: string) => Promise<void>} */
async function count(name, client, stop) {
  const isCluster = name.endsWith("-cluster");
  const last = Array(16).fill(0);
  let errors = 0;
  let isDone = false;
  while (!isDone) {
    isDone = fs.existsSync(stop);
    for (const [i, before] of last.entries()) {
      await sleep(20);
      try {
        last[i] = await client.incr(`${name}-count/${i}`);
      } catch (failure) {
        if (!isCluster) throw failure;
        errors++;
        isDone = false;
        continue;
      }
      assert(isCluster ? last[i] > before : last[i] === before + 1, `${name}: ${last[i]} after ${before}`);
    }
  }
  console.log(`${name}: ${last[0]} rounds, ${errors} errors`);
}

module.exports = { count };
