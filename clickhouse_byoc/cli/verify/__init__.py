"""`byoc verify`."""
