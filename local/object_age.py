"""The page that makes objects in a bucket of either local cloud older, for rules that wait days.

PUT /local/object-age   {"bucket": "data", "keys": ["a/b"], "seconds": 86400}
"""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import timedelta

from werkzeug.wrappers import Request, Response

PATH = "/local/object-age"


def age_objects(request: Request, backdate: Callable[[str, str, timedelta], None]) -> Response:
    """`backdate` gets a bucket and a key, and skips one without an object."""
    try:
        asked = json.loads(request.get_data())
        name, keys, age = asked["bucket"], list(asked["keys"]), timedelta(seconds=asked["seconds"])
    except (ValueError, TypeError, KeyError) as error:
        return Response(f"expected bucket, keys and seconds: {error!r}\n", 400)
    for key in keys:
        backdate(name, key, age)
    return Response(status=204)
