"""The tiers and suites of tests/suites.toml, and the command that runs them."""
