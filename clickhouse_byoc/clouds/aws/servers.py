"""How servers use S3."""

from clickhouse_byoc.contract.server_cloud import ObjectStorage, ServerCloud

ENDPOINT = "https://s3.{region}.amazonaws.com"


def s3_servers(region: str, endpoint: str) -> ServerCloud:
    """`endpoint` is the regional one, such as https://s3.eu-west-1.amazonaws.com."""
    return ServerCloud(
        storage=ObjectStorage(
            endpoint=endpoint,
            region=region,
            endpoint_elsewhere=ENDPOINT,
            identity=(("use_environment_credentials", True),),
            own_credentials=True,
        )
    )
