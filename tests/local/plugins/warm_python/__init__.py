"""A `python` that starts as a fork of a process which has imported the SDKs already.

Each run of the engine starts three or more Pythons, and their imports take longer than most runs.
"""
