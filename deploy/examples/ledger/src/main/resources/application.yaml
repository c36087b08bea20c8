# Three instances on one machine. Start each with --instance=1, 2 or 3, and --data=/an/absolute/path.
# Instances 4 to 9 are only clients, and may come and go.
server:
  address: 127.0.0.1
  port: 808${instance}
management.endpoint.health.probes.enabled: true

flotilla:
  # Set cluster-id after the first start. The log shows its value.
  server:
    node:
      id: ${instance}
      dir: ${data}/node${instance}
    listen:
      client: 127.0.0.1:710${instance}
      peer: 127.0.0.1:730${instance}
    controllers:
      - 1=127.0.0.1:7101
      - 2=127.0.0.1:7102
      - 3=127.0.0.1:7103
