// Two Socket.IO servers at different nodes, each with one client.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const http = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const { createAdapter } = require("@socket.io/redis-adapter");
const Redis = require("ioredis");
const { Server } = require("socket.io");
const { io } = require("socket.io-client");
const { rounds } = require("./contests");

/** @typedef {{server: Server, client: import("socket.io-client").Socket}} Site */

/** @type {(url: string) => Promise<Site>} */
async function site(url) {
  const listener = http.createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const subscriber = new Redis(url);
  const server = new Server(listener, { adapter: createAdapter(new Redis(url), subscriber) });
  await subscriber.ping(); // Its answer follows those to the adapter's subscriptions.
  const client = io(`http://127.0.0.1:${listener.address().port}`, { transports: ["websocket"] });
  await once(client, "connect");
  return { server, client };
}

/**
 * In each round, both clients must get the broadcast of one server, which must also find them both.
 * @type {(sites: Site[], stop: string) => Promise<void>}
 */
async function broadcast(sites, stop) {
  for (const round of rounds(stop)) {
    const { server } = sites[round % 2];
    const heard = sites.map(({ client }) => once(client, "round", { signal: AbortSignal.timeout(30_000) }));
    server.emit("round", round);
    assert.deepEqual(await Promise.all(heard), [[round], [round]]);
    assert.equal((await server.fetchSockets()).length, 2, `Socket.IO misses a client in round ${round}`);
    await sleep(100);
  }
  console.log("works: Socket.IO's adapter");
}

module.exports = { site, broadcast };
