"""EKS features that moto lacks, and the single API server behind every cluster."""
