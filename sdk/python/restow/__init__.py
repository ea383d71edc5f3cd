"""Client for the Restow API. Models and operations are in `restow.generated`."""

from .client import Restow
from .errors import JobFailedError, RestowError
from .events import Event, verify_event

__all__ = ["Event", "JobFailedError", "Restow", "RestowError", "verify_event"]
