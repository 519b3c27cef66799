"""The permissions that each call needs: actions, resources and condition keys."""
