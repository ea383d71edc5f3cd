"""CP-SAT on a fleet's final placement. Reads the request of a benchmark, prints the best placement found."""

import json
import sys
import threading
import time
from collections import Counter
from typing import Any

from ortools.sat.python import cp_model


def add_rules(model: Any, service: dict[str, Any], count: list[Any], zones: list[int]) -> None:
    """Keep-spread, zone spread and anti-affinity, as far as the final placement shows them."""
    replicas = len(service["on"])
    in_zone = [sum(x for x, own in zip(count, zones, strict=True) if own == zone) for zone in set(zones)]
    if len(set(service["on"])) > 1:
        for x in count:
            model.add(x <= (1 if service.get("rule") == "apart" else replicas - 1))
    for total in in_zone:
        if len({zones[node] for node in service["on"]}) > 1:
            model.add(total <= replicas - 1)
        if service.get("rule") == "spread":
            model.add_linear_constraint(total, replicas // len(in_zone), -(-replicas // len(in_zone)))


def add_latency_limits(model: Any, request: dict[str, Any], counts: list[list[Any]]) -> None:
    """A caller and its callee may not have replicas in two locations that are too far apart."""
    present = {}
    for service, count in zip(request["services"], counts, strict=True):
        for x, machine in zip(count, request["machines"], strict=True):
            key = (service["name"], machine["location"])
            if key not in present:
                present[key] = model.new_bool_var("")
            model.add(x <= len(service["on"]) * present[key])
    for call in request["calls"]:
        for pair in request["pairs"]:
            if pair["microseconds"] > call["maxLatencyMicroseconds"]:
                for one, other in ((pair["from"], pair["to"]), (pair["to"], pair["from"])):
                    model.add_at_most_one(present[call["from"], one], present[call["to"], other])


def stop_after(solver: Any, seconds: float) -> None:
    """Limits CPU time, as Restow's is measured: the solver's own limit is on the wall clock."""
    end = time.process_time() + seconds
    while time.process_time() < end:
        time.sleep(0.05)
    solver.stop_search()


def solve(request: dict[str, Any]) -> list[list[int]] | None:
    """Replicas per service and node. Slots count as far as disruption budgets force them."""
    machines, services = request["machines"], request["services"]
    model = cp_model.CpModel()
    used = [model.new_bool_var("") for _ in machines]
    slots = model.new_int_var(1, 100, "")
    counts, moves = [], []
    for service in services:
        replicas, start = len(service["on"]), Counter(service["on"])
        count = [model.new_int_var(0, replicas, "") for _ in machines]
        model.add(sum(count) == replicas)
        add_rules(model, service, count, [machine["zone"] for machine in machines])
        left = []
        for node, had in start.items():
            left.append(model.new_int_var(0, 0 if service.get("isPinned") else had, ""))
            model.add(left[-1] >= had - count[node])
            model.add(left[-1] >= had * (1 - used[node]))
            model.add_hint(left[-1], 0)
        for node, x in enumerate(count):
            model.add_hint(x, start[node])
        if service.get("hasBudget"):
            model.add(sum(left) <= slots)
        counts.append(count)
        moves += left
    for node, machine in enumerate(machines):
        model.add_hint(used[node], True)
        for k, room in enumerate(machine["room"]):
            load = sum(s["requests"][k] * count[node] for s, count in zip(services, counts, strict=True))
            model.add(load <= room * used[node])
    if "calls" in request:
        add_latency_limits(model, request, counts)
    model.add_hint(slots, 1)
    price = sum(round(1e4 * machine["price"]) * y for machine, y in zip(machines, used, strict=True))
    model.minimize(price + round(1e4 * request["alpha"]) * (sum(moves) + slots))
    solver = cp_model.CpSolver()
    threading.Thread(target=stop_after, args=(solver, request["seconds"]), daemon=True).start()
    # Fewer workers would leave out CP-SAT's neighbourhood searches.
    solver.parameters.num_workers = 8
    if solver.solve(model) not in (cp_model.OPTIMAL, cp_model.FEASIBLE):
        return None
    return [[solver.value(x) for x in count] for count in counts]


if __name__ == "__main__":
    print(json.dumps(solve(json.load(sys.stdin))))
