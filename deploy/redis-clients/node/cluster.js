// node-redis in cluster mode. The script `run` explains the arguments and the rules.
const fs = require("node:fs");
const { createCluster } = require("redis");
const { count } = require("./count");

const [, , cluster, signals] = process.argv.slice(2);

async function main() {
  const client = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${cluster}` }] });
  // The failed commands report the death of a node too.
  client.on("error", () => {});
  await client.connect();
  fs.writeFileSync(`${signals}/node-redis-cluster.ready`, "");
  await count("node-redis-cluster", client, `${signals}/stop`);
  process.exit(0);
}

main();
