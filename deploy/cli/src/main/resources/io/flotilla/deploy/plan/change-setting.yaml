# Changes the election timeout with a rolling restart, and changes it back.
name: change-setting
cluster: {nodes: 3, replicas: 3}
budget: {max-failed: 0, abort: true}
steps:
  - set: {raft.election: 1s-2s}
  - wait: 3s
  - set: {raft.election: 400ms-800ms}
