// relay.js PORT TARGET...: a load balancer that gives each connection to the first port that takes it.
const net = require("node:net");

const [port, ...targets] = process.argv.slice(2).map(Number);

/** @type {(client: net.Socket, ports: number[]) => void} */
function relay(client, [first, ...others]) {
  const server = net.connect({ host: "127.0.0.1", port: first, noDelay: true });
  let isConnected = false;
  server.on("connect", () => {
    isConnected = true;
    client.on("close", () => server.destroy());
    client.pipe(server).pipe(client);
  });
  server.on("error", () => (isConnected || others.length === 0 ? client.destroy() : relay(client, others)));
}

net.createServer({ noDelay: true }, (client) => relay(client.on("error", () => {}), targets)).listen(port, "127.0.0.1");
