# One node. This machine reaches the object store at 127.0.0.1:8333.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
    extraPortMappings:
      - containerPort: 30333
        hostPort: 8333
        listenAddress: 127.0.0.1
