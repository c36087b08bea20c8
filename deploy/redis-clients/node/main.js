// The Node.js libraries. The script `run` explains the arguments and the rules.
const assert = require("node:assert");
const fs = require("node:fs");
const Redis = require("ioredis");
const { forLocks, forLimiters } = require("./contests");
const { count } = require("./count");
const libraries = require("./libraries");
const { shareConnections } = require("./shared");
const sockets = require("./sockets");

const [single, second, cluster, signals] = process.argv.slice(2);
const stop = `${signals}/stop`;

async function main() {
  const one = new Redis(Number(single), "127.0.0.1");
  const replies = await one.multi().set("node/a", "1").incr("node/b").exec();
  assert.deepStrictEqual(replies, [[null, "OK"], [null, 1]]);
  const many = new Redis.Cluster([{ host: "127.0.0.1", port: Number(cluster) }]);
  assert.strictEqual(await many.get("node/a"), "1");
  console.log("works: ioredis");

  const urls = [single, second].map((port) => `redis://127.0.0.1:${port}`);
  await libraries.tryAll(urls[0]);
  await shareConnections(urls[0]);
  await libraries.useRedlock(one, ["redlock/sender", "redlock/recipient"]);
  await libraries.useRedlock(many, ["{redlock}/sender", "{redlock}/recipient"]);
  const sites = await Promise.all(urls.map(libraries.expressLimiter));
  const chats = await Promise.all(urls.map(sockets.site));
  fs.writeFileSync(`${signals}/node.ready`, "");
  await Promise.all([
    count("node", one, stop),
    count("node-cluster", many, stop),
    forLocks("redlock", urls.map(libraries.redlocks), stop),
    forLimiters("rate-limiter-flexible", urls.map(libraries.flexibleLimiter), stop),
    forLimiters("express-rate-limit", sites, stop),
    sockets.broadcast(chats, stop),
  ]);
  process.exit(0);
}

main();
