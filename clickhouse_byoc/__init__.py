"""ClickHouse in your own cloud account: Pulumi components, and the control layer on top of them."""
