"""What the programs in the cluster need from the cloud. Each cloud has a folder; see `cloud.py`."""
