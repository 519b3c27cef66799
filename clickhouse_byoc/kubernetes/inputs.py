from typing import Any

DeploymentArgs = dict[str, Any]
