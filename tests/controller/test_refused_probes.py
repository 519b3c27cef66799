from tests.controller.stage import PRIMARY, Stage


def test_the_status_says_why_a_replica_refuses_its_probe_until_it_answers() -> None:
    stage = Stage().warehouse_with(main=PRIMARY).run_until_running("main")

    def reasons() -> dict[str, str]:
        replicas = stage.status("main")["replicas"]
        return {each["rid"]: each["reason"] for each in replicas if each.get("reason")}

    stage.databases.refusals[min(stage.serving("main"))] = "Too many simultaneous queries"
    stage.run(lambda: reasons() == stage.databases.refusals)
    stage.databases.refusals.clear()
    stage.run(lambda: not reasons())
