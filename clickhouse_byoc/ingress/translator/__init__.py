"""Runs the schema statements and mutations of clients, so that they hold on the whole warehouse.

It has no credentials of its own: every query that it sends runs as the client's user. The
rewriting itself, such as adding ON CLUSTER, is in `clickhouse_byoc.sql`.
"""
