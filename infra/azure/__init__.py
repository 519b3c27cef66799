from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:  # makes mypy compare the modules with their interfaces
    from clickhouse_byoc.infra import accounts
    from clickhouse_byoc.infra.azure import bucket_documents, ownership, stack_form, support
    from clickhouse_byoc.infra.azure.access import listing, rows, steps
    from clickhouse_byoc.infra.azure.preflight import site
    from clickhouse_byoc.infra.clouds import CloudSupport
    from clickhouse_byoc.infra.config.azure.stack import AzureStackConfig

    SUPPORT: CloudSupport[AzureStackConfig] = support
    ACCESS_LISTING: accounts.AccessListing[AzureStackConfig] = listing
    ACCESS_STEPS: accounts.AccessSteps[AzureStackConfig] = steps
    ACCESS_ROWS: accounts.AccessRows = rows
    STACK_FORM: accounts.StackForms = stack_form
    OWNERSHIP: accounts.Ownership = ownership
    NEW_SITE: accounts.NewSite = site
    BUCKET_DOCUMENTS: accounts.BucketDocuments = bucket_documents
