# Restarts each node gracefully, as for an update of its machine.
name: rolling-restart
cluster: {nodes: 3, replicas: 3}
budget: {max-failed: unlimited, abort: true}   # or limits, such as max-pause: 2s, max-failed: 0
steps:
  - repeat: SECONDS
    steps:
      - {restart: 1, name: restart of node 1}
      - {restart: 2, name: restart of node 2}
      - {restart: 3, name: restart of node 3}
