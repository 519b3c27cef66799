"""Scrapers outside the cluster get the metrics of services, and nothing without a token."""

import threading
import tracemalloc

import httpx2
import pytest
from prometheus_client import CollectorRegistry

from clickhouse_byoc.common.prometheus import MetricsError, Prometheus
from clickhouse_byoc.telemetry import metrics_endpoint
from clickhouse_byoc.telemetry.metrics_endpoint import Page, Server, Tokens

FEDERATED = """# TYPE ClickHouseMetrics_Query untyped
ClickHouseMetrics_Query{app="clickhouse-server",node="ip-10-0-1-7",pod="a-0",service="bi",\
warehouse="shop"} 3 1700000000000
""".replace("\\\n", "")
TOKEN = "a-token-that-nobody-guesses"


class Deployment:
    """Its Prometheus, and the endpoint before it."""

    def __init__(self, folder):
        self.asked, self.away, self.now_s = [], False, 0.0
        self.file = folder / "tokens"
        self.file.write_text(f"{TOKEN}\n")
        client = httpx2.Client(transport=httpx2.MockTransport(self.prometheus))
        page = Page(Prometheus("http://prometheus", client=client), lambda: self.now_s)
        self.server = Server(("127.0.0.1", 0), Tokens(self.file), page, CollectorRegistry())
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def prometheus(self, request):
        self.asked.append(request.url.params["match[]"])
        return httpx2.Response(503 if self.away else 200, text=FEDERATED)

    def scrape(self, authorization=f"Bearer {TOKEN}", path="/metrics"):
        url = f"http://127.0.0.1:{self.server.server_address[1]}{path}"
        headers = {"Authorization": authorization} if authorization else {}
        return httpx2.get(url, headers=headers, trust_env=False)


@pytest.fixture
def deployment(tmp_path):
    made = Deployment(tmp_path)
    yield made
    made.server.shutdown()
    made.server.server_close()


def test_a_scraper_learns_nothing_about_the_cluster(deployment):
    reply = deployment.scrape()
    assert reply.text == (
        "# TYPE ClickHouseMetrics_Query gauge\n"
        'ClickHouseMetrics_Query{warehouse="shop",service="bi",hostname="a-0",instance="a-0"} 3\n'
    )
    assert reply.headers["content-encoding"] == "gzip"


@pytest.mark.parametrize(
    "authorization", ["", "Bearer", "Bearer other", f"Basic {TOKEN}", f"Bearer {TOKEN}x"]
)
def test_nothing_is_read_without_a_token(deployment, authorization):
    reply = deployment.scrape(authorization)
    assert (reply.status_code, reply.headers["www-authenticate"]) == (401, "Bearer")
    assert not deployment.asked


def test_tokens_change_without_a_restart(deployment):
    deployment.file.write_text(f"new-token {TOKEN}")
    assert deployment.scrape("Bearer new-token").status_code == 200
    assert deployment.scrape().status_code == 200
    deployment.file.write_text("new-token")
    assert deployment.scrape().status_code == 401
    deployment.file.unlink()
    assert deployment.scrape("Bearer new-token").status_code == 401


def test_many_scrapers_are_one_question(deployment):
    for _ in range(3):
        deployment.scrape()
    assert len(deployment.asked) == 1
    deployment.now_s += metrics_endpoint.CACHE_TTL_S
    deployment.away = True
    assert deployment.scrape().status_code == 503
    deployment.away = False
    assert deployment.scrape().status_code == 200


def page_of(chunks):
    transport = httpx2.MockTransport(lambda _: httpx2.Response(200, content=chunks))
    return Page(Prometheus("http://prometheus", client=httpx2.Client(transport=transport)))


def test_the_answer_of_prometheus_is_never_in_memory_as_a_whole():
    chunk = FEDERATED.replace("ip-10-0-1-7", "n" * 1000).encode()
    page = page_of(chunk for _ in range(2000))
    tracemalloc.start()
    try:
        text = page.text()
        _, peak_bytes = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert text.count(b"hostname") == 2000
    assert peak_bytes < 2000 * len(chunk) / 2


def test_an_answer_that_breaks_off_is_not_passed_on():
    def chunks():
        yield FEDERATED.encode()
        raise httpx2.ReadError("connection reset")

    with pytest.raises(MetricsError, match="connection reset"):
        page_of(chunks()).text()
