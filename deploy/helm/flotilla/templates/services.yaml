# Gives each pod a stable name. A pod becomes ready only after it has reached the others, so the
# names must resolve before that.
apiVersion: v1
kind: Service
metadata:
  name: flotilla-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: flotilla
  ports:
    - {name: client, port: 7101, targetPort: client}
    - {name: admin, port: 7201, targetPort: admin}
    - {name: peer, port: 7301, targetPort: peer}
    - {name: redis, port: 7401, targetPort: redis}
    - {name: redis-cluster, port: 7501, targetPort: redis-cluster}
---
# The endpoint for clients. They learn the pods' names from it, then connect to the pods.
apiVersion: v1
kind: Service
metadata:
  name: flotilla
spec:
  selector:
    app.kubernetes.io/name: flotilla
  ports:
    - {name: client, port: 7101, targetPort: client}
    - {name: admin, port: 7201, targetPort: admin}
    - {name: redis, port: 7401, targetPort: redis}
    - {name: redis-cluster, port: 7501, targetPort: redis-cluster}
