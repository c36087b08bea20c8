# Any two pods may hold the majority of a group, however large the cluster is.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: flotilla
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla
