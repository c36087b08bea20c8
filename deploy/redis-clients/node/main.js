// The Node.js libraries. The script `run` explains the arguments and the rules.
const assert = require("node:assert");
const fs = require("node:fs");
const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");
const { forLocks, forLimiters } = require("./contests");
const libraries = require("./libraries");

const [single, second, cluster, signals] = process.argv.slice(2);
const stop = `${signals}/stop`;

/** @type {(name: string, client: Redis | Redis.Cluster) => Promise<void>} */
async function count(name, client) {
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

async function main() {
  const one = new Redis(Number(single), "127.0.0.1");
  const replies = await one.multi().set("node/a", "1").incr("node/b").exec();
  assert.deepStrictEqual(replies, [[null, "OK"], [null, 1]]);
  const many = new Redis.Cluster([{ host: "127.0.0.1", port: Number(cluster) }]);
  assert.strictEqual(await many.get("node/a"), "1");
  console.log("works: ioredis");

  const urls = [single, second].map((port) => `redis://127.0.0.1:${port}`);
  await libraries.tryAll(urls[0]);
  await libraries.useRedlock(one, ["redlock/sender", "redlock/recipient"]);
  await libraries.useRedlock(many, ["{redlock}/sender", "{redlock}/recipient"]);
  const sites = await Promise.all(urls.map(libraries.expressLimiter));
  fs.writeFileSync(`${signals}/node.ready`, "");
  await Promise.all([
    count("node", one),
    count("node-cluster", many),
    forLocks("redlock", urls.map(libraries.redlocks), stop),
    forLimiters("rate-limiter-flexible", urls.map(libraries.flexibleLimiter), stop),
    forLimiters("express-rate-limit", sites, stop),
  ]);
  process.exit(0);
}

main();
