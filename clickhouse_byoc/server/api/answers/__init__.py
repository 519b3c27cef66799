"""What operations answer. Routes return these classes, and the OpenAPI document describes them."""
