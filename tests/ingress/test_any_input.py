"""The properties of `fuzzing.py`, on seeded changes of its samples."""

import random
import re

import pytest

from tests.ingress.fuzzing import TARGETS

PIECE = re.compile(rb"\s*(?:\w+|.)", re.DOTALL)


@pytest.mark.parametrize("target", TARGETS)
def test_samples_that_are_cut_off_or_changed(target):
    check, samples = TARGETS[target]
    draw, known = random.Random(1), PIECE.findall(b" ".join(samples))
    for pieces in map(PIECE.findall, samples):
        for index in range(len(pieces) + 1):
            check(b"".join(pieces[:index]))
            other = draw.choice([b"", draw.choice(known), draw.randbytes(1)])
            check(b"".join([*pieces[:index], other, *pieces[index + draw.randrange(3) :]]))
