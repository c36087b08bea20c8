# No TLS and no users: whoever reaches a pod can read and delete all keys.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../dedicated
images:
  - name: flotilla
    newName: registry.example.com/flotilla
# Keep this equal to what you set with `kubectl scale`. Drain nodes before you lower it.
replicas:
  - name: flotilla
    count: 3
