# Only namespaces with these labels may reach the pods.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: flotilla
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: flotilla
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: flotilla
    - from:
        - namespaceSelector:
            matchLabels:
              flotilla-client: "true"
      ports:
        - port: 7101
        - port: 7401
        - port: 7501
    - from:
        - namespaceSelector:
            matchLabels:
              flotilla-monitoring: "true"
      ports:
        - port: 7201
