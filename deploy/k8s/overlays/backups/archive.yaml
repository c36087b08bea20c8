# deploy/helm/render wrote this from the chart.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flotilla-archive
spec:
  # Of two archivers on one target, one stops.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla-archive
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flotilla-archive
        app.kubernetes.io/part-of: flotilla-backups
    spec:
      serviceAccountName: flotilla-backup
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: archive
          image: flotilla:0.11.0-SNAPSHOT
          args: [archive, $(TARGET), --compress, --encryption-key, /secrets/encryption.key, --timeout, 120s]
          envFrom:
            - secretRef: {name: flotilla-bucket}
          env:
            - {name: FLOTILLA_ENDPOINTS, value: "flotilla.flotilla.svc:7101"}
            - {name: FLOTILLA_CA, value: /secrets/ca.crt}
            - {name: FLOTILLA_CERT, value: /secrets/backup.crt}
            - {name: FLOTILLA_KEY, value: /secrets/backup.key}
            - {name: JDK_JAVA_OPTIONS, value: -Xmx640m}
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret:
            secretName: flotilla-backup
            defaultMode: 288 # 0440
        - name: tmp
          emptyDir: {}
