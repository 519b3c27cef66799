"""What operations answer, for the OpenAPI document. Routes build their answers as plain values, and
the tests compare every answer with these classes."""
