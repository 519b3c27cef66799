"""HTTP statuses that clients of clouds and registries treat alike."""

TRANSIENT_STATUSES = (429, 500, 502, 503, 504)
"""A request that is answered with one of these can succeed when it is sent again."""
