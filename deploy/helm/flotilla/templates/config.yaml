{{- include "flotilla.checkValues" . }}
{{- include "flotilla.checkSettings" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla
data:
  flotilla.yaml: |
    {{- include "flotilla.config" . | nindent 4 }}
