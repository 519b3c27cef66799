"""The acceptance test of a deployment: checks in a scratch warehouse that is removed afterwards."""
