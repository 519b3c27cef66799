"""Blob Storage and queues: Azurite behind a gateway that checks tokens and roles."""
