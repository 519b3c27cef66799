"""Each check observes the scratch warehouse, and then judges what it saw with a pure function."""
