"""Copies an existing ClickHouse into a warehouse. docs/import.md describes the behaviour."""
