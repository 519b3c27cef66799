"""Finds, and deletes, the objects of a warehouse that no replica refers to."""
