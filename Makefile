# make up      from a bare machine to SQL             make down            leave nothing
#   CLOUD=gcp            on a local Google Cloud; needs root or port 80
#   CLOUD=azure          on a local Azure
#   CLOUD=kubernetes     in a local cluster with an object store, without a cloud
#   CLICKHOUSE=genuine   with the official server and Keeper; also for the tests
# make check   lint, types and the fast tests         make test            also on a running stack
# make suite NAME=...   one of tests/suites.toml      make docs            the manual as a site
# make test-all        what this commit has not passed yet; MINUTES=N does a part
# make release-check   a row for each suite; fails unless this commit has passed them all
PYTHON_VERSION := $(shell cat .python-version)
PYTHON ?= $(shell python$(PYTHON_VERSION) -V >/dev/null 2>&1 && echo python$(PYTHON_VERSION) || echo python3)
VENV := .venv
BYOC := $(VENV)/bin/byoc
RUN_TESTS := $(VENV)/bin/python -m tests.suites
CHECK_PYTHON = $(PYTHON) -c 'import sys; sys.exit(not (3, 14) <= sys.version_info < (3, 16) and "Python 3.14 or 3.15 is needed, and this is %s. Name another one: make PYTHON=python3.14" % sys.version.split()[0])'
CLOUD ?= aws
STACK := $(if $(filter aws,$(CLOUD)),local,local-$(CLOUD))

# Every command starts many short Python processes: they read what the first of them compiled.
unexport PYTHONDONTWRITEBYTECODE
# The shell may have set these for another project.
unexport PYTHONHOME PYTHONPATH PYTHONSAFEPATH BYOC_DEPLOYMENT PIP_USER PIP_PREFIX PIP_TARGET

ifdef CLICKHOUSE
export BYOC_CLICKHOUSE := $(CLICKHOUSE)
endif

.PHONY: up down machine ports check test test-all release-check suite differential programs lint docs venv lock vendor clean

up: machine ports venv
	$(BYOC) local up --cloud $(CLOUD)
	$(BYOC) up --stack $(STACK) --yes
	$(BYOC) status --stack $(STACK)
	@cat .byoc/local/welcome.txt

down: venv
	$(BYOC) local down

machine:
	@test -d clickhouse_byoc/local || { echo 'This needs symbolic links: git clone -c core.symlinks=true' >&2; exit 1; }
ifeq ($(wildcard $(VENV)/ready),)
	@$(CHECK_PYTHON)
	@$(PYTHON) -m clickhouse_byoc.local.machine
else
	@$(VENV)/bin/python -m clickhouse_byoc.local.machine
endif

# `byoc local up` checks the ports too. On the first run, this does so before the installation.
ports: machine
ifeq ($(wildcard $(VENV)/ready),)
	@$(PYTHON) -m clickhouse_byoc.local.ports $(CLOUD)
endif

check: venv
	@$(RUN_TESTS) check

test: machine venv
	@$(RUN_TESTS) test

test-all: machine venv
	@$(RUN_TESTS) test-all $(if $(MINUTES),--minutes $(MINUTES)) $(if $(SINCE),--since $(SINCE))

release-check: venv
	@$(RUN_TESTS) release-check $(if $(SINCE),--since $(SINCE))

suite: machine venv
	@$(RUN_TESTS) suite $(NAME)

# The long mode of the differential test.
differential: up
	$(VENV)/bin/python -m tests.differential --minutes $(or $(MINUTES),60) --seed $(or $(SEED),1)

# Downloads or builds now what the suites would get when they start.
programs: venv
	@$(RUN_TESTS) programs

lint: venv docs
	$(VENV)/bin/ruff format --check .
	$(VENV)/bin/ruff check .
	$(VENV)/bin/lint-imports --no-logo
	$(VENV)/bin/mypy

# Builds the manual into build/site. A broken link, or a page that is not in mkdocs.yml, is an error.
docs: venv
	NO_MKDOCS_2_WARNING=1 $(VENV)/bin/mkdocs build

venv: $(VENV)/ready

$(VENV)/ready: requirements.lock bootstrap.lock pyproject.toml setup.py
	@$(CHECK_PYTHON)
	$(PYTHON) -m venv $(VENV)
	$(VENV)/bin/pip install --quiet --require-hashes -r bootstrap.lock
	$(VENV)/bin/uv pip sync --quiet --python $(VENV)/bin/python --require-hashes requirements.lock bootstrap.lock \
	  || $(VENV)/bin/pip install --quiet --no-compile --require-hashes -r requirements.lock
	$(VENV)/bin/uv pip install --quiet --python $(VENV)/bin/python --no-deps --no-build-isolation --editable .
	touch $@

# UPGRADE=1 takes the newest versions that pyproject.toml allows. The images' locks follow requirements.lock.
# The images' locks have no markers, because pip evaluates those for the Python that builds an image.
lock: venv
	$(VENV)/bin/uv pip compile --quiet --universal --no-emit-index-url --generate-hashes --all-extras --python-version $(PYTHON_VERSION) pyproject.toml -o requirements.lock $(if $(UPGRADE),--upgrade)
	$(VENV)/bin/uv pip compile --quiet --python-platform linux --no-emit-index-url --generate-hashes --constraints requirements.lock --python-version $(PYTHON_VERSION) infra/images/control.in -o infra/images/control.lock
	$(VENV)/bin/uv pip compile --quiet --python-platform linux --no-emit-index-url --generate-hashes --constraints requirements.lock --python-version $(PYTHON_VERSION) infra/images/control-gcp.in -o infra/images/control-gcp.lock
	$(VENV)/bin/uv pip compile --quiet --python-platform linux --no-emit-index-url --generate-hashes --constraints requirements.lock --python-version $(PYTHON_VERSION) infra/images/control-azure.in -o infra/images/control-azure.lock
	$(VENV)/bin/uv pip compile --quiet --python-platform linux --no-emit-index-url --generate-hashes --constraints requirements.lock --extra server --extra gcp --extra azure --python-version $(PYTHON_VERSION) pyproject.toml -o infra/images/server.lock

# Builds the console's libraries. UPDATE="uplot@latest ..." first changes their pinned versions. Needs Node.js.
vendor:
	cd console-libraries && npm $(if $(UPDATE),install $(UPDATE),ci) --no-audit --no-fund && node build.mjs

clean: down
	rm -rf $(VENV)
