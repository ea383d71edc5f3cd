from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from standardwebhooks.webhooks import Webhook


@dataclass(frozen=True)
class Event:
    type: str
    timestamp: datetime
    data: dict[str, str]


def verify_event(secret: str, body: bytes | str, headers: Mapping[str, str]) -> Event:
    """Parse a raw request body. Raise WebhookVerificationError if it is forged or over five minutes old."""
    event = Webhook(secret).verify(body, dict(headers))
    return Event(event["type"], datetime.fromisoformat(event["timestamp"]), event["data"])
