apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla
data:
  flotilla.yaml: |
    {{- toYaml .Values.config | nindent 4 }}
