"""Pipes and database users in a stack file."""

import pytest
import yaml

from clickhouse_byoc.infra.config import ConfigError, load_file, parse
from clickhouse_byoc.infra.config.declared import pipe_values, warehouse_values
from clickhouse_byoc.infra.fixed.deletions import PIPE
from tests.infra.config.documents import GOOD, changed
from tests.infra.fixed.refusals import refusals
from tests.infra.fixed.runs import deployed

TABLE = {"table": "events", "columns": [{"name": "id", "type": "UInt64"}]}
BUCKET = {"url": "s3://acme-events/*", "format": "CSV"}
FILES = {"name": "files", "source": {"bucket": BUCKET}, "destination": TABLE}


def with_pipes(*pipes, service=0):
    return changed(f"warehouses.0.services.{service}.pipes", list(pipes))


def with_bucket(**keys):
    return with_pipes(FILES | {"source": {"bucket": BUCKET | keys}})


def with_users(*users):
    return changed("warehouses.0.users", list(users))


KAFKA = {"brokers": ["10.9.9.9:9092"], "topics": ["a"]}
WRONG = [
    (with_users({"name": "default"}), "users[0].name", "is built in"),
    (with_users({"name": "byoc_a"}), "users[0].name", "must not start"),
    (with_users({"name": "a"}, {"name": "a"}), "users[1].name", "is used twice"),
    (with_users({"name": "a", "databases": []}), "databases", "too few"),
    (with_users({"name": "a", "databases": ["system"]}), "databases[0]", "system database"),
    (with_users({"name": "a", "password": "hidden"}), "password", "passwordSecret"),
    (with_pipes(FILES, FILES), "pipes[1].name", "is used twice"),
    (with_pipes(FILES, service=1), "access", "service that writes"),
    (with_pipes(FILES | {"source": {}}), "source", "Set one of"),
    (with_pipes(FILES | {"destination": {"table": "a"}}), "destination.columns", "Set it"),
    (with_pipes(FILES | {"source": {"kafka": KAFKA}}), "source", "port 9092"),
    (with_pipes(FILES | {"credentials": {"a": "hidden"}}), "credentials", "credentialsSecret"),
    (with_pipes(FILES | {"credentialsSecret": "main-credentials"}), "credentialsSecret", "^pipe-"),
    (with_bucket(format="ORC"), "format", "Parquet"),
    (with_bucket(authentication="IAM_USER"), "credentialsSecret", "access_key_id"),
    (with_bucket(url="https://a.test/b?X-Amz-Signature=hidden"), "source", "URL with credentials"),
    (with_bucket(url="https://u:hidden@a.test/b"), "url", "wrong form"),
]


@pytest.mark.parametrize(("document", "field", "words"), WRONG)
def test_a_mistake_is_named_without_credentials(document, field, words):
    with pytest.raises(ConfigError) as refused:
        parse(document)
    [problem] = refused.value.problems
    assert problem.field.endswith(field)
    assert words in str(problem)
    assert "hidden" not in str(problem)


def test_sql_and_names_of_databases_are_neither_split_nor_trimmed():
    table = TABLE | {"tableDefinition": {"sortingKey": ["cityHash64(a, b)"]}}
    pipe = FILES | {"source": {"bucket": BUCKET | {"delimiter": "\t"}}, "destination": table}
    users = [{"name": "a", "databases": ["my shop, old"]}]
    [warehouse] = parse(changed("warehouses.0.users", users, with_pipes(pipe))).warehouses
    values = pipe_values(warehouse.services[0].pipes[0], warehouse.services[0])
    assert values["destination.tableDefinition.sortingKey"] == ["cityHash64(a, b)"]
    assert values["source.bucket.delimiter"] == "\t"
    assert warehouse_values(warehouse)["users.a"]["databases"] == ["my shop, old"]


def test_the_engine_null_is_not_taken_for_a_missing_value(tmp_path):
    table = TABLE | {"tableDefinition": {"engine": {"type": "Null"}}}
    config = {f"byoc:{k}": v for k, v in with_pipes(FILES | {"destination": table}).items()}
    file, text = tmp_path / "Pulumi.test.yaml", yaml.safe_dump({"config": config})
    file.write_text(text)
    load_file(file)
    file.write_text(text.replace("'Null'", "Null"))
    with pytest.raises(ConfigError, match="in quotes"):
        load_file(file)


def test_a_fixed_key_and_a_removal_are_refused_before_the_plan():
    run = deployed(parse(with_pipes(FILES)))
    assert run.named("service-primary").urn in run.one(PIPE).depends_on
    assert refusals(run.state, with_bucket(compression="gzip")) == []
    [fixed] = refusals(run.state, with_bucket(url="s3://other/*"))
    assert "pipes[0].source.bucket.url" in fixed
    [removed] = refusals(run.state, GOOD)
    assert "allowDeletion: [pipe/files]" in removed
    assert refusals(run.state, GOOD | {"allowDeletion": ["pipe/files"]}) == []
