"""The differential test of statements that fail, are cancelled or meet a lagging replica."""
