"""Network policies as EKS enforces them, from the API's objects to the verdict on one packet.

Two programs share the work. The controller turns policies into addresses and ports
(aws/amazon-network-policy-controller-k8s, pkg/resolvers/endpoints.go, v1.1.7 and main of May 2026).
An agent on each node loads these into the kernel, where the longest matching prefix decides
(aws/aws-network-policy-agent, pkg/fwruleprocessor and pkg/ebpf/c/tc.v4egress.bpf.c, August 2026).

A packet that leaves a pod is judged before kube-proxy translates the address of a Service. That
address is allowed only by an address block, or where the *selector of the Service* satisfies the
rule's pod selector.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

Document = Mapping[str, Any]
NAMESPACE_NAME = "kubernetes.io/metadata.name"
MAX_PORTS = 24
"""MAX_PORT_PROTOCOL: the agent logs an error and leaves out what is more, in no fixed order."""


@dataclass(frozen=True, kw_only=True)
class Pod:
    namespace: str
    labels: Mapping[str, str]
    address: str
    ports: tuple[tuple[str, int, str], ...] = ()
    """Name, number and protocol of the ports that its containers declare."""

    def number(self, port: int | str, protocol: str) -> int | None:
        """A number is taken as it is; a name must be declared."""
        if isinstance(port, int):
            return port
        return next((n for name, n, p in self.ports if (name, p) == (port, protocol)), None)

    def name(self, port: int | str, protocol: str) -> str:
        found = (name for name, n, p in self.ports if port in (name, n) and p == protocol)
        return next(found, "")


@dataclass(frozen=True, kw_only=True)
class Ports:
    protocol: str
    first: int | None
    last: int | None

    def has(self, port: int, protocol: str) -> bool:
        if protocol != self.protocol:
            return False
        return self.first in (None, port) or (self.first or 0) < port <= (self.last or 0)


@dataclass(frozen=True, kw_only=True)
class Rule:
    """EndpointInfo of the controller: one address block with its ports; none means all."""

    block: ipaddress.IPv4Network
    ports: tuple[Ports, ...]
    excepted: tuple[ipaddress.IPv4Network, ...] = ()


@dataclass(frozen=True, kw_only=True)
class Cluster:
    pods: tuple[Pod, ...]
    services: tuple[Document, ...]
    """With a `clusterIP` each."""
    policies: tuple[Document, ...]

    def connects(self, source: Pod | str, address: str, port: int, protocol: str = "TCP") -> bool:
        """Whether a new connection reaches whoever answers at this address, a Service's or not.

        Of a Service's pods every one must let it in: nobody chooses among them.
        """
        if isinstance(source, Pod) and not self._lets_out(source, address, port, protocol):
            return False
        sender = source.address if isinstance(source, Pod) else source
        ends = list(self.translated(address, port, protocol))
        return bool(ends) and all(
            pod is None or self._lets_in(pod, sender, number, protocol) for pod, number in ends
        )

    def translated(
        self, address: str, port: int, protocol: str
    ) -> Iterator[tuple[Pod | None, int]]:
        """What kube-proxy makes of an address; None is an end that is no pod."""
        for service in self.services:
            if service["spec"].get("clusterIP") != address:
                continue
            for entry in service["spec"]["ports"]:
                if (entry["port"], entry.get("protocol", "TCP")) == (port, protocol):
                    for pod in self.behind(service):
                        number = pod.number(entry.get("targetPort", port), protocol)
                        if number is not None:
                            yield pod, number
            return
        yield next((pod for pod in self.pods if pod.address == address), None), port

    def behind(self, service: Document) -> list[Pod]:
        wanted = service["spec"].get("selector") or {}
        namespace = service["metadata"]["namespace"]
        return [
            pod
            for pod in self.pods
            if wanted and pod.namespace == namespace and wanted.items() <= pod.labels.items()
        ]

    def _lets_out(self, pod: Pod, address: str, port: int, protocol: str) -> bool:
        applying = self.applying(pod, "Egress")
        rules = [rule for policy in applying for rule in self.egress(policy)]
        return not applying or verdict(rules, address, port, protocol)

    def _lets_in(self, pod: Pod, sender: str, port: int, protocol: str) -> bool:
        applying = self.applying(pod, "Ingress")
        rules = [rule for policy in applying for rule in self.ingress(policy)]
        return not applying or verdict(rules, sender, port, protocol)

    def applying(self, pod: Pod, direction: str) -> list[Document]:
        return [
            policy
            for policy in self.policies
            if policy["metadata"]["namespace"] == pod.namespace
            and direction in policy["spec"]["policyTypes"]
            and satisfies(pod.labels, policy["spec"]["podSelector"])
        ]

    def ingress(self, policy: Document) -> Iterator[Rule]:
        """Named ports are those of the pods that the policy is about."""
        namespace = policy["metadata"]["namespace"]
        own = self.selected(namespace, policy["spec"]["podSelector"])
        for rule in policy["spec"].get("ingress") or ():
            asked = rule.get("ports") or ()
            ports = [ranged(entry, entry.get("port")) for entry in asked if is_numeric(entry)]
            if len(ports) < len(asked):
                ports = [found for pod in own for found in pod_ports(pod, asked)]
            if asked and not ports:
                continue
            for peer in rule.get("from") or ({"ipBlock": {"cidr": "0.0.0.0/0"}},):
                if "ipBlock" in peer:
                    yield block_rule(peer["ipBlock"], ports)
                    continue
                for pod in self.peers(peer, namespace):
                    yield host_rule(pod.address, ports)

    def egress(self, policy: Document) -> Iterator[Rule]:
        """Named ports are those of each pod that is connected to."""
        namespace = policy["metadata"]["namespace"]
        for rule in policy["spec"].get("egress") or ():
            asked = rule.get("ports") or ()
            for peer in rule.get("to") or ({"ipBlock": {"cidr": "0.0.0.0/0"}},):
                if "ipBlock" in peer:
                    ports = [ranged(each, each.get("port")) for each in asked if is_numeric(each)]
                    if ports or not asked:
                        yield block_rule(peer["ipBlock"], ports)
                    continue
                for pod in self.peers(peer, namespace):
                    if (ports := pod_ports(pod, asked)) or not asked:
                        yield host_rule(pod.address, ports)
                yield from self.service_rules(peer, namespace, asked)

    def service_rules(self, peer: Document, own: str, asked: Any) -> Iterator[Rule]:
        """getMatchingServiceClusterIPs: of Services whose selector would be such a pod's labels."""
        for service in self.services:
            spec, namespace = service["spec"], service["metadata"]["namespace"]
            if spec.get("clusterIP") in (None, "", "None") or not in_namespace(
                peer, own, namespace
            ):
                continue
            if not satisfies(spec.get("selector") or {}, peer.get("podSelector")):
                continue
            found = [
                ranged(entry, number)
                for entry in asked
                if (number := self.listening_port(service, entry, asked)) is not None
            ]
            if found or not asked:
                yield host_rule(spec["clusterIP"], found)

    def listening_port(self, service: Document, asked: Document, every: Any) -> int | None:
        """Of a Service, for a policy's port. Of a range only its first port is looked for."""
        port, protocol = asked["port"], asked.get("protocol", "TCP")
        entries = [e for e in service["spec"]["ports"] if e.get("protocol", "TCP") == protocol]
        found = next((e for e in entries if e.get("targetPort") == port), None)
        for pod in self.behind(service):
            if found is not None:
                break
            names = (pod.name(port, protocol), pod.number(port, protocol))
            found = next((e for e in entries if e.get("targetPort") in names), None)
        if found is None:
            return None
        if is_numeric(asked) and isinstance(found["targetPort"], str):
            # hasTargetPortBypass: the name must not lead to a port that the policy leaves out.
            allowed = [ranged(entry, entry["port"]) for entry in every if is_numeric(entry)]
            for pod in self.behind(service):
                number = pod.number(found["targetPort"], protocol)
                if number and not any(ports.has(number, protocol) for ports in allowed):
                    return None
        return int(found["port"])

    def peers(self, peer: Document, own: str) -> list[Pod]:
        return [
            pod
            for pod in self.pods
            if in_namespace(peer, own, pod.namespace)
            and satisfies(pod.labels, peer.get("podSelector"))
        ]

    def selected(self, namespace: str, selector: Document) -> list[Pod]:
        return [p for p in self.pods if p.namespace == namespace and satisfies(p.labels, selector)]


def verdict(rules: list[Rule], address: str, port: int, protocol: str) -> bool:
    """The longest prefix decides alone; the agent gives it the ports of the wider ones, too."""
    end = ipaddress.IPv4Address(address)
    matching = [rule for rule in rules if end in rule.block]
    closed = [block for rule in rules for block in rule.excepted if end in block]
    if not matching:
        return False
    longest = max(rule.block.prefixlen for rule in matching)
    if any(block.prefixlen > longest for block in closed):
        return False
    of_host = [r for r in matching if not any(end in block for block in r.excepted)]
    ports = {ports for rule in of_host for ports in rule.ports}
    if len(ports) > MAX_PORTS:
        raise AssertionError(f"{len(ports)} ports for {address}: the agent keeps {MAX_PORTS}")
    return any(not rule.ports for rule in of_host) or any(p.has(port, protocol) for p in ports)


def is_numeric(entry: Document) -> bool:
    return not isinstance(entry.get("port"), str)


def ranged(entry: Document, first: int | None) -> Ports:
    return Ports(protocol=entry.get("protocol", "TCP"), first=first, last=entry.get("endPort"))


def pod_ports(pod: Pod, asked: Any) -> list[Ports]:
    numbers = [(entry, pod.number(entry["port"], entry.get("protocol", "TCP"))) for entry in asked]
    return [ranged(entry, number) for entry, number in numbers if number is not None]


def block_rule(block: Document, ports: list[Ports]) -> Rule:
    return Rule(
        block=ipaddress.IPv4Network(block["cidr"]),
        excepted=tuple(map(ipaddress.IPv4Network, block.get("except") or ())),
        ports=tuple(ports),
    )


def host_rule(address: str, ports: list[Ports]) -> Rule:
    return Rule(block=ipaddress.IPv4Network(address), ports=tuple(ports))


def in_namespace(peer: Document, own: str, namespace: str) -> bool:
    if peer.get("namespaceSelector") is None:
        return namespace == own
    return satisfies({NAMESPACE_NAME: namespace}, peer["namespaceSelector"])


def satisfies(labels: Mapping[str, str], selector: Document | None) -> bool:
    asked = selector or {}
    for expression in asked.get("matchExpressions") or ():
        assert expression["operator"] == "In", "this model knows no other operator"
        if labels.get(expression["key"]) not in expression["values"]:
            return False
    wanted: Mapping[str, str] = asked.get("matchLabels") or {}
    return wanted.items() <= labels.items()
