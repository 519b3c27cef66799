"""Object storage, keys and queues of AWS."""
