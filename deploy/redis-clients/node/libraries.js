// Ordinary uses of node-redis, and of the libraries that build on it or on ioredis.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const { default: KeyvRedis } = require("@keyv/redis");
const { RedisStore: SessionStore } = require("connect-redis");
const express = require("express");
const { rateLimit } = require("express-rate-limit");
const session = require("express-session");
const Redis = require("ioredis");
const { Keyv } = require("keyv");
const { RedisStore: LimitStore } = require("rate-limit-redis");
const { RateLimiterRedis, RateLimiterRes } = require("rate-limiter-flexible");
const { createClient } = require("redis");
const { default: Redlock, ResourceLockedError } = require("redlock");
const { LIMIT } = require("./contests");

/** @param {string} url */
function connect(url) {
  return createClient({ url, commandOptions: { timeout: 30_000 } }).connect();
}

/** @type {(app: express.Express) => Promise<string>} */
async function serve(app) {
  const server = app.listen(0, "127.0.0.1");
  server.keepAliveTimeout = 0; // Otherwise a request after an election can meet a closing connection.
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

/** @param {string} url */
async function commands(url) {
  const client = await connect(url);
  assert.equal(await client.set("node-redis/a", "1", { EX: 600, NX: true }), "OK");
  assert.deepEqual(await client.multi().incr("node-redis/b").get("node-redis/a").exec(), [1, "1"]);
  const found = [];
  for await (const keys of client.scanIterator({ MATCH: "node-redis/*" })) found.push(...keys);
  assert.deepEqual(found.sort(), ["node-redis/a", "node-redis/b"]);
}

/** @param {string} url */
async function sessions(url) {
  const store = new SessionStore({ client: await connect(url) });
  const app = express().use(session({ store, resave: false, saveUninitialized: false, secret: "test" }));
  app.get("/visit", (request, response) => {
    request.session.visits = (request.session.visits ?? 0) + 1;
    response.json(request.session.visits);
  });
  app.get("/look", (request, response) => response.json(request.session.visits));
  const site = await serve(app);
  const first = await fetch(`${site}/visit`);
  assert.equal(await first.json(), 1);
  const headers = { cookie: first.headers.get("set-cookie").split(";")[0] };
  for (const page of ["visit", "look"]) {
    const response = await fetch(`${site}/${page}`, { headers });
    assert.equal(await response.json(), 2);
  }
  assert.equal(await store.length(), 1);
  await store.clear();
  assert.equal(await store.length(), 0);
}

/** @param {string} url */
async function cache(url) {
  const keyv = new Keyv(new KeyvRedis(url), { namespace: "keyv" });
  await keyv.set("a", 1, 600_000);
  await keyv.set("b", 2);
  await keyv.delete("b");
  assert.deepEqual(await keyv.get(["a", "b"]), [1, undefined]);
  await keyv.clear();
  assert.equal(await keyv.get("a"), undefined);
}

/** @param {string} url */
async function tryAll(url) {
  await commands(url);
  console.log("works: node-redis");
  await sessions(url);
  console.log("works: connect-redis");
  await cache(url);
  console.log("works: keyv");
}

/** @type {(client: Redis | Redis.Cluster, keys: string[]) => Promise<void>} */
async function useRedlock(client, keys) {
  const redlock = new Redlock([client]);
  const lock = await redlock.acquire(keys, 60_000);
  const extended = await lock.extend(90_000);
  await extended.release();
  assert.equal(await redlock.using(keys, 60_000, () => client.exists(keys)), keys.length);
  assert.equal(await client.exists(keys), 0);
}

/** @type {(url: string) => import("./contests").TryLock} */
function redlocks(url) {
  const redlock = new Redlock([new Redis(url)], { retryCount: 0 });
  // Each lock has two keys, so most of its scripts span two shards.
  return (key) =>
    redlock.acquire([`redlock/from/${key}`, `redlock/to/${key}`], 600_000).catch(async (failure) => {
      const { votesAgainst } = await failure.attempts[0];
      const [reason] = votesAgainst.values();
      if (!(reason instanceof ResourceLockedError)) throw reason;
      return null;
    });
}

/** @type {(url: string) => import("./contests").Admit} */
function flexibleLimiter(url) {
  const limiter = new RateLimiterRedis({ storeClient: new Redis(url), points: LIMIT, duration: 3600 });
  return async (user) => {
    try {
      await limiter.consume(user); // It throws if the user has no points left in this hour.
      return true;
    } catch (refusal) {
      if (!(refusal instanceof RateLimiterRes)) throw refusal;
      return false;
    }
  };
}

/** @type {(url: string) => Promise<import("./contests").Admit>} */
async function expressLimiter(url) {
  const client = await connect(url);
  const limiter = rateLimit({
    limit: LIMIT,
    windowMs: 3_600_000,
    keyGenerator: (request) => request.query.user,
    store: new LimitStore({ sendCommand: (...words) => client.sendCommand(words) }),
  });
  const site = await serve(express().get("/", limiter, (_, response) => response.send("welcome")));
  return async (user) => {
    const response = await fetch(`${site}/?user=${user}`);
    assert.ok(response.ok || response.status === 429, await response.text());
    return response.ok;
  };
}

module.exports = { tryAll, useRedlock, redlocks, flexibleLimiter, expressLimiter };
