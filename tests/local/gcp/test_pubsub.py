"""Pub/Sub, with Google's official client."""

import pytest

from tests.local.gcp.clients import PROJECT, client, refusal

TOPIC, SUBSCRIPTION = f"projects/{PROJECT}/topics/state", f"projects/{PROJECT}/subscriptions/state"
ONE = {"messages": [{"data": "b25l"}]}


@pytest.fixture
def topics(cloud):
    found = client(cloud, "pubsub").projects().topics()
    found.create(name=TOPIC, body={"name": TOPIC}).execute()
    return found


def test_a_subscription_delivers_later_messages_until_they_are_acknowledged(cloud, topics):
    subscriptions = client(cloud, "pubsub").projects().subscriptions()
    topics.publish(topic=TOPIC, body={"messages": [{"data": "b2xk"}]}).execute()
    subscriptions.create(name=SUBSCRIPTION, body={"name": SUBSCRIPTION, "topic": TOPIC}).execute()
    topics.publish(topic=TOPIC, body=ONE).execute()
    pull = subscriptions.pull(subscription=SUBSCRIPTION, body={"maxMessages": 5})
    [received] = pull.execute()["receivedMessages"]
    assert received["message"]["data"] == "b25l"
    assert pull.execute() == {"receivedMessages": [received]}
    subscriptions.acknowledge(
        subscription=SUBSCRIPTION, body={"ackIds": [received["ackId"]]}
    ).execute()
    assert pull.execute() == {}


@pytest.mark.parametrize(
    "messages", [[], [{}], [{"data": "{not base64}"}], [{"data": "AAAA" * 3_400_000}]]
)
def test_invalid_messages_are_refused(topics, messages):
    assert refusal(topics.publish(topic=TOPIC, body={"messages": messages}))[0] == 400


def test_publishing_needs_a_topic_and_a_role(cloud, topics):
    assert refusal(topics.publish(topic=f"{TOPIC}-other", body=ONE))[0] == 404
    member = "user:writer@example.com"
    cloud.gate.principals = (member,)
    publish = client(cloud, "pubsub", member).projects().topics().publish(topic=TOPIC, body=ONE)
    assert refusal(publish)[0] == 403
    policy = {"bindings": [{"role": "roles/pubsub.publisher", "members": [member]}]}
    topics.setIamPolicy(resource=TOPIC, body={"policy": policy}).execute()
    assert len(publish.execute()["messageIds"]) == 1
