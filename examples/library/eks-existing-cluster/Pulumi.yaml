name: eks-existing-cluster
description: Buckets, a warehouse, monitoring and a Tailscale router in your own EKS cluster
runtime: python
