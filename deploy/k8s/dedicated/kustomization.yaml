# Larger pods in their own namespace, one a machine. The overlays build on this.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: flotilla
resources:
  - ../base
  - namespace.yaml
  - network-policy.yaml
patches:
  - path: statefulset.yaml
