"""Caller identities and role trust. The evaluation of all other policies belongs here too."""
