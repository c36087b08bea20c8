# Adds two nodes, and waits until placement has given them their share.
name: scale-out
cluster: {nodes: 3, replicas: 3}
budget: {max-failed: 0, abort: true}
steps:
  - add-nodes: 2
  - wait: 3s
