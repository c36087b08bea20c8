{{- if .Values.backups.enabled }}
# Bind this account to a role of your cloud, and the Secret flotilla-bucket needs no keys.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: flotilla-backup
  {{- with .Values.backups.serviceAccountAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- if .Values.networkPolicy }}
---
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
{{- end }}
{{- end }}
