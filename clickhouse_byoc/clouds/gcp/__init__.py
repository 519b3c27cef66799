"""Object storage, keys and topics of Google Cloud."""
