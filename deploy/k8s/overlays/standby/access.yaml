# deploy/helm/render wrote this from the chart.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: flotilla-mirror
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: flotilla
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: flotilla-mirror
      ports:
        - port: 7101
