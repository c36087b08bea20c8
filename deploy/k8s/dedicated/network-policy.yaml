# deploy/helm/render wrote this from the chart.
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
      # The ranges leave room for the highest node.count.
      ports:
        - {port: 7101, endPort: 7164}
        - {port: 7401, endPort: 7464}
        - {port: 7501, endPort: 7564}
    - from:
        - namespaceSelector:
            matchLabels:
              flotilla-monitoring: "true"
      ports:
        - port: 7201
