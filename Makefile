# make up    everything from a bare machine to SQL      make test   all checks and tests      make down   leave nothing
# make up CLOUD=gcp    the same on a local Google Cloud; needs root or port 80
PYTHON ?= python3
VENV := .venv
BYOC := $(VENV)/bin/byoc
JOBS ?= $(shell nproc)
CLOUD ?= aws
STACK := $(if $(filter gcp,$(CLOUD)),local-gcp,local)

# Every command starts many short Python processes: they read what the first of them compiled.
unexport PYTHONDONTWRITEBYTECODE

.PHONY: up down test check programs lint venv lock clean

up: venv
	$(BYOC) local up --cloud $(CLOUD)
	$(BYOC) up --stack $(STACK) --yes
	$(BYOC) status --stack $(STACK)
	@cat .byoc/local/welcome.txt

down: venv
	$(BYOC) local down

# Without the files in tests/slow.txt, each of which takes more than 3 seconds.
check: venv lint
	$(VENV)/bin/pytest -n $(JOBS) --dist loadgroup -m "not engine and not cluster and not stack" @tests/slow.txt tests

# One worker more than cores; tests/distribution.py says why.
test: venv
	$(MAKE) --no-print-directory --jobs=2 lint programs
	$(VENV)/bin/pytest -n $$(($(JOBS) + 1)) --dist loadgroup --no-loadscope-reorder tests

programs: venv
	$(VENV)/bin/python -m tests.build_programs

lint: venv
	$(VENV)/bin/ruff format --check .
	$(VENV)/bin/ruff check .
	$(VENV)/bin/mypy

venv: $(VENV)/ready

$(VENV)/ready: requirements.lock bootstrap.lock pyproject.toml setup.py
	$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 11) and f"Python 3.11 or newer is needed, {sys.version.split()[0]} is here: make PYTHON=python3.11")'
	$(PYTHON) -m venv $(VENV)
	$(VENV)/bin/pip install --quiet --require-hashes -r bootstrap.lock
	$(VENV)/bin/uv pip sync --quiet --python $(VENV)/bin/python --require-hashes requirements.lock bootstrap.lock \
	  || $(VENV)/bin/pip install --quiet --no-compile --require-hashes -r requirements.lock
	$(VENV)/bin/uv pip install --quiet --python $(VENV)/bin/python --no-deps --no-build-isolation --editable .
	touch $@

lock: venv
	$(VENV)/bin/uv pip compile --quiet --universal --no-emit-index-url --generate-hashes --all-extras --python-version 3.11 pyproject.toml -o requirements.lock
	$(VENV)/bin/uv pip compile --quiet --universal --no-emit-index-url --generate-hashes --constraints requirements.lock --python-version 3.11 infra/images/control.in -o infra/images/control.lock
	$(VENV)/bin/uv pip compile --quiet --universal --no-emit-index-url --generate-hashes --constraints requirements.lock --python-version 3.11 infra/images/control-gcp.in -o infra/images/control-gcp.lock
	$(VENV)/bin/uv pip compile --quiet --universal --no-emit-index-url --generate-hashes --constraints requirements.lock --extra server --extra gcp --python-version 3.11 pyproject.toml -o infra/images/server.lock

clean: down
	rm -rf $(VENV)
