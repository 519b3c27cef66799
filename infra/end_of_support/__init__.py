"""Warnings about versions whose support ends soon."""
