from control.garbage_collection import collect_rarely

if __name__ == "__main__":
    collect_rarely()
    from local.plugins.kubernetes.provider import KubernetesProvider
    from local.plugins.provider import run_provider

    run_provider(KubernetesProvider())
