# deploy/helm/render wrote this from the chart.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: flotilla-backup
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: flotilla
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/part-of: flotilla-backups
      ports:
        - port: 7101
---
# Bind this account to a role of your cloud, and the Secret flotilla-bucket needs no keys.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: flotilla-backup
automountServiceAccountToken: false
