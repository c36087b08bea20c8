// Twelve callers share one connection with a thirteenth, whose calls are refused. None of theirs may fail.
const assert = require("node:assert/strict");
const Redis = require("ioredis");
const { createClient } = require("redis");

const CALLERS = 12;
const REFUSED_CALLS = 30;
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const REFUSED = [
  ["SET", "", "v"],
  ["HSCAN", "shared/hash", "0", "MATCH", "?".repeat(300)],
  ["EVAL", "return redis.call('set', '', 'v')", "0"],
];

/** @typedef {(words: string[]) => Promise<unknown>} Call */

/** @type {(call: Call, key: string, isOver: () => boolean) => Promise<void>} */
async function lockAndWrite(call, key, isOver) {
  do {
    assert.equal(await call(["SET", `${key}/lock`, "me", "NX"]), "OK");
    assert.equal(await call(["SET", key, "v"]), "OK");
    assert.equal(await call(["DEL", key]), 1);
    assert.equal(await call(["EVAL", UNLOCK, "1", `${key}/lock`, "me"]), 1);
  } while (!isOver());
}

/** @type {(name: string, call: Call) => Promise<void>} */
async function share(name, call) {
  let refused = 0;
  const refuse = async () => {
    for (; refused < REFUSED_CALLS; refused++) await assert.rejects(call(REFUSED[refused % REFUSED.length]));
  };
  await call(["HSET", "shared/hash", "f", "v"]);
  const callers = Array.from({ length: CALLERS }, (_, number) =>
    lockAndWrite(call, `shared/${name}/${number}`, () => refused === REFUSED_CALLS));
  await Promise.all([refuse(), ...callers]);
}

/** @param {string} url */
async function shareConnections(url) {
  const ioredis = new Redis(url);
  await share("ioredis", ([name, ...words]) => ioredis.call(name, ...words));
  const nodeRedis = await createClient({ url }).connect();
  await share("node-redis", (words) => nodeRedis.sendCommand(words));
}

module.exports = { shareConnections };
