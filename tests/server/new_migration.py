"""Writes a migration from the difference between the tables and the migrations:

python -m tests.server.new_migration "what it changes"
"""

import subprocess
import sys
import tempfile
from pathlib import Path

from alembic import command
from alembic.script import ScriptDirectory

from clickhouse_byoc.server.database.database import Database
from clickhouse_byoc.server.database.upgrade import FOLDER, configuration, upgrade


def main(message: str) -> None:
    with tempfile.TemporaryDirectory() as folder:
        database = Database(f"sqlite:///{Path(folder, 'server.db')}")
        upgrade(database)
        number = int(ScriptDirectory(str(FOLDER)).get_current_head() or 0) + 1
        with database.writing.begin() as connection:
            config = configuration(connection)
            config.set_main_option("file_template", "%%(rev)s_%%(slug)s")
            command.revision(config, message, autogenerate=True, rev_id=f"{number:04}")
    [file] = FOLDER.glob(f"versions/{number:04}_*.py")
    lines = file.read_text().splitlines(keepends=True)
    file.write_text("".join(line for line in lines if not line.strip().startswith("# ###")))
    subprocess.run([sys.executable, "-m", "ruff", "format", "--quiet", str(file)], check=True)
    print(f"Read {file}: Alembic takes a renamed column for a new one.")


if __name__ == "__main__":
    main(sys.argv[1])
