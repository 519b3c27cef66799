"""A cluster that exists already, with buckets on S3 or a compatible store."""
