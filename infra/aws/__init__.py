from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:  # makes mypy compare the modules with their interfaces
    from clickhouse_byoc.infra import accounts
    from clickhouse_byoc.infra.aws import bucket_documents, ownership, stack_form, support
    from clickhouse_byoc.infra.aws.access import listing, rows, steps
    from clickhouse_byoc.infra.aws.preflight import site
    from clickhouse_byoc.infra.clouds import CloudSupport
    from clickhouse_byoc.infra.config.stack import AwsStackConfig

    SUPPORT: CloudSupport[AwsStackConfig] = support
    ACCESS_LISTING: accounts.AccessListing[AwsStackConfig] = listing
    ACCESS_STEPS: accounts.AccessSteps[AwsStackConfig] = steps
    ACCESS_ROWS: accounts.AccessRows = rows
    STACK_FORM: accounts.StackForms = stack_form
    OWNERSHIP: accounts.Ownership = ownership
    NEW_SITE: accounts.NewSite = site
    BUCKET_DOCUMENTS: accounts.BucketDocuments = bucket_documents
