"""What schemathesis can't know of this API: bodies that make sense, ids of things that there are, and what came of it."""

import atexit
import collections
import json
import os
import re
import threading
import urllib.request
import uuid
from pathlib import Path

import schemathesis
from alerts import Alerts
from consistent import HAND, consistent, exact, with_few_settings
from schemathesis import GenerationMode

ROOT = Path(__file__).parents[3]
CLUSTER = json.loads((ROOT / "examples/cluster/objects.json").read_text())
PLAN = "/v1/deployments/{name}/plans/{id}"
ID = re.compile(r"\b([a-z]{3})_[0-9a-f]{32}\b")
# These are integers in the schema, for typed clients. The reader rounds a fraction in them.
ROUNDED = re.compile(r"[sS]econds?$|^(hysteresisPercent|bandwidthHeadroom|scaleUp|threshold|count|maxShare)$|PerSlot$")
# It also rounds money to 12 decimals before it checks the pattern and the length.
LONG_DECIMAL = re.compile(r"\+?\d{0,12}\.\d{13,63}%?")
# The schema shows only the full form of a setting. The reader also takes what its flag takes.
SETTINGS = json.loads((ROOT / "openapi/settings.schema.json").read_text())["properties"]
OPTIONS = json.loads((ROOT / "openapi/openapi.json").read_text())["components"]["schemas"]["Options"]["properties"]
OWN_KEY = "key_" + os.environ["RESTOW_KEY"].split("_")[1]

lock = threading.Lock()
alerts = Alerts()
# Ids and names that answers and requests named, the latest last: by their kind, and by what they belong to.
known = collections.defaultdict(dict)
gone = set()
# By operation: how many schema-valid requests had which status.
answers = collections.defaultdict(collections.Counter)


@schemathesis.hook
def map_case(context, case):
    if is_positive(case):
        point_at_things(context.operation, case)
        # What is there now can't be guessed, and a key is good for one request.
        for condition in ("If-Match", "If-None-Match"):
            case.headers.pop(condition, None)
        if "Idempotency-Key" in case.headers:
            case.headers["Idempotency-Key"] = str(uuid.uuid4())
        # No schema says what the text of a setting means. One wrong value in forty would refuse every body.
        if any(each.name == "maxMoves" for each in context.operation.query):
            case.query = {name: text for name, text in (case.query or {}).items() if text in ("true", "false")}
        if isinstance(case.body, dict | list):
            # What is not sent stays so: setting it would make it a body that breaks its schema.
            case.body = meaningful(case.body)
        operation = context.operation.definition.raw["operationId"]
        if operation in ("createPlan", "createJob") and isinstance(case.body, dict):
            case.body = with_few_settings(case.body)
        if operation == "getSnapshot":
            name = made("name")
            listed = ask("GET", f"/v1/deployments/{name}/snapshots", None)
            case.path_parameters.update(name=name, id=listed["items"][0]["id"])
        if operation == "putTargets":
            # Its options must fit the deployment's snapshot.
            case.path_parameters["name"] = made("name")
        if operation.endswith("Subscription") and isinstance(case.body, dict):
            case.body["url"] = "https://hooks.example.com/restow"
        with lock:
            alerts.fill(operation, case)
    return case


@schemathesis.hook
def before_add_examples(context, examples):
    for case in examples:
        map_case(context, case)


@schemathesis.hook
def filter_case(context, case):
    return is_positive(case) or not (has_rounded_fraction(case.body) or has_short_form(case.body))


def has_short_form(body: object) -> bool:
    """Whether a setting is text, a number or a list of those, where its full form has another type."""
    if not isinstance(body, dict):
        return False
    kinds = {str: ("string",), int: ("integer", "number"), float: ("number",), list: ("array",)}
    return has_short_form(body.get("options")) or any(
        name in SETTINGS
        and type(value) in kinds
        and OPTIONS.get(name, {}).get("type") not in kinds[type(value)]
        and not (isinstance(value, list) and any(isinstance(each, dict | list) for each in value))
        for name, value in body.items()
    )


def has_rounded_fraction(value, name=""):
    if isinstance(value, dict):
        return any(has_rounded_fraction(each, str(key)) for key, each in value.items())
    if isinstance(value, list):
        return any(has_rounded_fraction(each) for each in value)
    if isinstance(value, str):
        return LONG_DECIMAL.fullmatch(value) is not None
    return isinstance(value, float) and not value.is_integer() and ROUNDED.search(name) is not None


def is_positive(case):
    return case.meta is not None and case.meta.generation.mode == GenerationMode.POSITIVE


def point_at_things(operation, case):
    """Ids of the kind that a parameter shows as its example; names that there are, or now and then a new one for PUT."""
    if operation.path.startswith(PLAN):
        plan = plan_in_turn(operation.path)
        for name in case.path_parameters:
            case.path_parameters[name] = plan[name]
        return
    owner = None
    for parameter in operation.path_parameters:
        name = parameter.name
        match = ID.search(json.dumps(parameter.definition))
        given = case.path_parameters[name]
        is_new = not match and case.method == "PUT" and sum(map(ord, str(given))) % 2 == 0
        with lock:
            things = list(known[match[1] if match else name, owner])
        if case.method == "DELETE" and len(things) < 2:
            # The last one is left to others.
            case.path_parameters[name] = made(match[1] if match else name)
        elif things and not is_new:
            case.path_parameters[name] = things[-1]
        elif owner is None and case.method != "PUT":
            case.path_parameters[name] = made(match[1] if match else name)
        owner = case.path_parameters[name] if not match else None


def made(kind):
    """A job or a deployment that nobody else knows of; "none" of other kinds."""
    name = f"made-{uuid.uuid4()}"
    if kind == "job":
        return ask("POST", "/v1/jobs", {"snapshot": HAND})["id"]
    if kind != "name":
        return "none"
    ask("PUT", f"/v1/deployments/{name}/snapshot", HAND)
    return name


def plan_in_turn(path):
    """A plan that is as far as the operation needs it, of a deployment of its own: what is done with a plan is done once, in order."""
    name = made("name")
    plans = f"/v1/deployments/{name}/plans"
    plan = ask("POST", plans, {}, Prefer="wait=20")["id"]
    if "/claims" in path or path.endswith("/terms"):
        ask("POST", f"{plans}/{plan}/approve", {})
    if "/claims/" in path:
        ask("POST", f"{plans}/{plan}/claims", {"seconds": 300})
    return {"name": name, "id": plan, "number": 1}


def ask(method, path, body, **headers):
    headers |= {"Authorization": f"Bearer {os.environ['RESTOW_KEY']}", "Content-Type": "application/json"}
    url = os.environ["RESTOW_URL"] + path
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, headers, method=method)
    with urllib.request.urlopen(request, timeout=60) as response:
        return json.load(response)


def without_forbidden(value):
    """No schema says that a key may not be `__proto__`, which is refused wherever it is."""
    if isinstance(value, dict):
        return {key: without_forbidden(each) for key, each in value.items() if key != "__proto__"}
    return [without_forbidden(each) for each in value] if isinstance(value, list) else value


def meaningful(body):
    body = without_forbidden(body)
    if isinstance(body, dict) and isinstance(body.get("objects"), dict):
        body["objects"] = CLUSTER
    return consistent(exact(body))


@schemathesis.hook
def after_call(context, case, response):
    status = response.status_code
    path = case.path_parameters or {}
    names = {name: value for name, value in path.items() if not ID.fullmatch(str(value))}
    with lock:
        alerts.learn(response)
        if is_positive(case):
            answers[case.operation.label][status] += 1
        # OPTIONS is answered for what there is not, too.
        if status >= 300 or case.path.endswith(".json") or case.method == "OPTIONS":
            return
        if case.method == "DELETE":
            for name, value in path.items():
                gone.add(value)
                for things in known.values():
                    things.pop(value, None)
            return
        for name, value in names.items():
            gone.discard(value)
            known[name, None][value] = True
        for match in ID.finditer(response.headers.get("location", [""])[0] + response.text[:100_000]):
            if match[0] != OWN_KEY and match[0] not in gone:
                known[match[1], next(iter(names.values()), None)][match[0]] = True


@atexit.register
def report():
    Path(os.environ["RESTOW_ANSWERS"]).write_text(json.dumps(answers))
