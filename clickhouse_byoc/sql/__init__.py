"""Reads and rewrites users' SQL, so that it means the same on a warehouse as on one server."""
