# Drains two nodes, one of which has a replica of the controller, and stops them.
name: scale-in
cluster: {nodes: 5, replicas: 3}
budget: {max-failed: 0, abort: true}
steps:
  - drain: [3, 5]
  - stop: [3, 5]
  - wait: 3s
