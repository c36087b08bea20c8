apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flotilla
spec:
  template:
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: flotilla
      containers:
        - name: flotilla
          resources:
            requests: {cpu: "2", memory: 8Gi}
            limits: {memory: 8Gi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
