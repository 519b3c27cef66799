"""Field types for projects, service accounts and keys of Google Cloud."""

from typing import Annotated

from pydantic import AfterValidator

from clickhouse_byoc.infra.config.section import AnyCase, pattern_validator

PROJECT = r"[a-z][a-z0-9-]{4,28}[a-z0-9]"
RESOURCE_NAME = r"[a-z]([-a-z0-9]{0,61}[a-z0-9])?"

ProjectId = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            PROJECT,
            "is not a valid project ID",
            "Use the project's ID, not its name or number: 6 to 30 lower-case letters, digits and"
            " hyphens, such as acme-clickhouse",
        )
    ),
]

ServiceAccountEmail = Annotated[
    str,
    AnyCase,
    AfterValidator(
        pattern_validator(
            rf"[a-z][a-z0-9-]{{4,28}}[a-z0-9]@{PROJECT}\.iam\.gserviceaccount\.com",
            "is not the address of a service account",
            "Use an address such as acme-provision@acme-clickhouse.iam.gserviceaccount.com",
        )
    ),
]

Member = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            r"(serviceAccount|user|group):[^@\s:]+@[^@\s:]+\.[a-z]+"
            r"|principal(Set)?://iam\.googleapis\.com/[\w./:@=+-]+",
            "is not a supported principal",
            "Use one such as serviceAccount:deployer@operator-project.iam.gserviceaccount.com."
            " allUsers and allAuthenticatedUsers are not allowed",
        )
    ),
]

KeyName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            rf"projects/{PROJECT}/locations/[a-z0-9-]+/keyRings/[\w-]{{1,63}}"
            r"/cryptoKeys/[\w-]{1,63}",
            "is not the name of a Cloud KMS key",
            "Use a name such as"
            " projects/acme-keys/locations/europe-west4/keyRings/byoc/cryptoKeys/volumes",
        )
    ),
]

ResourceName = Annotated[
    str,
    AfterValidator(
        pattern_validator(
            RESOURCE_NAME,
            "is not the name of a resource",
            "Use the short name: lower-case letters, digits and hyphens, such as shared-network",
        )
    ),
]
