apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flotilla
spec:
  template:
    metadata:
      annotations:
        # A job for all annotated pods has no login. Use deploy/monitoring/prometheus-kubernetes.yaml.
        prometheus.io/scrape: "false"
    spec:
      containers:
        - name: flotilla
          env:
            # To secure a running cluster, apply once with "both" and "true".
            - {name: FLOTILLA_TLS_MODE, value: required}
            - {name: FLOTILLA_INSECURE, value: "false"}
            - {name: FLOTILLA_TLS_CA, value: /certs/ca.crt}
            - {name: FLOTILLA_CA, value: /certs/ca.crt}
          startupProbe:
            httpGet: {scheme: HTTPS}
          livenessProbe:
            httpGet: {scheme: HTTPS}
          readinessProbe:
            httpGet: {scheme: HTTPS}
          volumeMounts:
            - {name: certs, mountPath: /certs, readOnly: true}
      volumes:
        - name: certs
          secret:
            secretName: flotilla-certs
            defaultMode: 288 # 0440. The server reads its key through fsGroup.
