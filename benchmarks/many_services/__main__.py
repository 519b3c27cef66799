"""The controller with many services, on a genuine API server and with simulated replicas."""

import argparse

from benchmarks.many_services.creation import measure_creation
from benchmarks.many_services.settled import BASELINE_SERVICES, measure_settled

MAX_SAMPLES = 50
"""With more samples, the baseline's few services would exceed the replica limit."""


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.many_services", description=__doc__)
    add = parser.add_argument
    add("--only", choices=("settled", "creation"), help="run one of the two parts")
    add("--services", type=int, default=1000, help="settled services")
    add("--new-services", type=int, default=100, help="services to create")
    add("--replicas", type=int, default=3, help="replicas of each service")
    add("--samples", type=int, default=20, help="changes whose reaction is measured")
    add("--idle-seconds", type=int, default=60, help="time in which nothing changes")
    asked = parser.parse_args()
    lowest = {
        "services": BASELINE_SERVICES,
        "new_services": 1,
        "replicas": 2,
        "samples": 1,
        "idle_seconds": 1,
    }
    for name, least in lowest.items():
        if (value := getattr(asked, name)) < least:
            parser.error(f"--{name.replace('_', '-')} is {value}, but must be at least {least}")
    if asked.samples > MAX_SAMPLES:
        parser.error(f"--samples is {asked.samples}, but must be at most {MAX_SAMPLES}")
    if asked.only != "creation":
        measure_settled(
            asked.services, asked.replicas, samples=asked.samples, idle_s=asked.idle_seconds
        )
    if asked.only != "settled":
        measure_creation(asked.new_services, asked.replicas)


if __name__ == "__main__":
    main()
