"""The contract test of seeding."""
