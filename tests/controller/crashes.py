"""Runs a scenario once for each of the controller's writes."""

import itertools


def dying_at_each_write(start, kube_of=lambda stage: stage.kube):
    """Yields what `start` returns, with a controller that dies at its first write, then at its
    second, and so on. The last run is the one that ends before the controller would die."""
    for survived in itertools.count():
        stage = start()
        kube = kube_of(stage)
        kube.dies_at, deaths = kube.writes + survived, kube.deaths
        print(f"The controller dies after {survived} writes.")
        yield stage
        if kube.deaths == deaths:
            assert survived, "The scenario writes nothing."
            return
