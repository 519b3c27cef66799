from control.garbage_collection import collect_rarely

if __name__ == "__main__":
    collect_rarely()
    from local.plugins.gcp.provider import GcpProvider
    from local.plugins.provider import run_provider

    run_provider(GcpProvider())
