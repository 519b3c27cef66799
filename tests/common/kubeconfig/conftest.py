from collections.abc import Iterator

import pytest

from tests.common.kubeconfig.servers import Site, running_site


@pytest.fixture(scope="package")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with running_site(tmp_path_factory.mktemp("kube")) as running:
        yield running
