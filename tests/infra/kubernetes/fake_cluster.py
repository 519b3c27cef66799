"""An API server that answers with given objects."""

import copy
import json

import httpx2

from clickhouse_byoc.infra.kubernetes.api import Api


def agent(name, *args, ready=3):
    spec = {"template": {"spec": {"containers": [{"name": name, "args": list(args)}]}}}
    return {
        "metadata": {"namespace": "kube-system"},
        "spec": spec,
        "status": {"numberReady": ready},
    }


def fake_api(objects, denied=()):
    def answer(request):
        if request.method == "POST":
            asked = json.loads(request.content)["spec"]["resourceAttributes"]
            return httpx2.Response(201, json={"status": {"allowed": asked["verb"] not in denied}})
        selector = request.url.params.get("labelSelector")
        found = objects.get(request.url.path + (f"?{selector}" if selector else ""))
        if isinstance(found, list):  # one item on each page
            start = int(request.url.params.get("continue", 0))
            more = {"continue": str(start + 1)} if start + 1 < len(found) else {}
            found = {"items": found[start : start + 1], "metadata": more}
        return httpx2.Response(404 if found is None else 200, json=copy.deepcopy(found))

    return Api(httpx2.Client(base_url="https://cluster", transport=httpx2.MockTransport(answer)))
