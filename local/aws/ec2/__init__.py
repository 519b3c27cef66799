"""EC2 features that moto lacks."""
