name: gcp-two-deployments
description: Two deployments on Google Cloud in one stack
runtime: python
