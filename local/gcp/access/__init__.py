"""Identifies callers, finds the permissions that a call needs, and evaluates IAM policies."""
