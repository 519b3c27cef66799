"""Ends the wait of an insert whose part was lost before another replica had it.

When ClickHouse gives such an insert up, it can acknowledge a retry that has stored nothing: see
decision 0178.
"""

from clickhouse_byoc.controller.keeper_recovery.keeper_client import KeeperSession, Znode
from clickhouse_byoc.warehouses.server.parts import part_from, uncovered_parts

TOKEN_FOLDERS = ("deduplication_hashes", "blocks", "async_blocks")
"""Each node in them is named after a partition and a hash, and holds the name of a part."""


def fail_insert(keeper: KeeperSession, table: str, part: str) -> None:
    """Marks the part as failed and forgets its tokens, unless its rows can still arrive: from a
    running replica, or inside a merged part of a stopped one. `table` is a path in Keeper.

    A replica writes its node `host` when it starts, and an insert compares that node's version
    after its wait. So writing these nodes proves that no replica has returned, and ends each
    waiting insert with UNKNOWN_STATUS_OF_INSERT.
    """
    replicas = {rid: f"{table}/replicas/{rid}" for rid in keeper.children(f"{table}/replicas")}
    hosts = read_nodes(keeper, [f"{path}/host" for path in replicas.values()])
    quorum_path = f"{table}/quorum/parallel/{part}"
    if (quorum := keeper.get(quorum_path)) is None:
        return
    holders = quorum.data.decode().partition("\nreplicas:\n")[2].split()
    for rid, path in replicas.items():
        parts = keeper.children(f"{path}/parts")
        is_merged = not uncovered_parts([part], set(parts) - {part})
        if is_merged or ((rid in holders or part in parts) and keeper.get(f"{path}/is_active")):
            return
    prefix = f"{part_from(part).partition}_"
    folders = (f"{table}/{name}" for name in TOKEN_FOLDERS)
    hashes = [
        f"{f}/{name}" for f in folders for name in keeper.children(f) if name.startswith(prefix)
    ]
    tokens = {
        p: node for p, node in read_nodes(keeper, hashes).items() if node.data == part.encode()
    }
    keeper.commit_if_unchanged(  # otherwise a replica fails again, and the watch returns
        create=f"{table}/quorum/failed_parts/{part}",
        touch=hosts,
        delete={quorum_path: quorum, **tokens},
    )


def confirm_insert(keeper: KeeperSession, table: str, part: str) -> bool:
    """Acknowledges the insert of a part that has returned, because the servers do not count such
    copies. Returns False while its quorum needs more of them."""
    quorum_path = f"{table}/quorum/parallel/{part}"
    if (quorum := keeper.get(quorum_path)) is None:
        return True
    required = int(quorum.data.partition(b"required_number_of_replicas:")[2].split()[0])
    copies = sum(
        not uncovered_parts([part], keeper.children(f"{table}/replicas/{rid}/parts"))
        for rid in keeper.children(f"{table}/replicas")
    )
    if copies >= required:
        keeper.delete_tree(quorum_path)
    return copies >= required


def read_nodes(keeper: KeeperSession, paths: list[str]) -> dict[str, Znode]:
    return {path: node for path, node in zip(paths, keeper.get_all(paths), strict=True) if node}
