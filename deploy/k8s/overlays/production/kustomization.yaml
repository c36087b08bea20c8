# Larger pods in their own namespace, one a machine.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: flotilla
resources:
  - ../../base
  - namespace.yaml
  - network-policy.yaml
patches:
  - path: statefulset.yaml
images:
  - name: flotilla
    newName: registry.example.com/flotilla
# Keep this equal to what you set with `kubectl scale`. Drain nodes before you lower it.
replicas:
  - name: flotilla
    count: 3
