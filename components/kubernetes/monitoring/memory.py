"""Amounts of memory as Kubernetes quantities."""


def mebibytes(amount: int) -> str:
    """Formats the amount in the form that the API server returns, so that a refresh shows no
    difference."""
    return f"{amount}Mi" if amount % 1024 else f"{amount // 1024}Gi"
