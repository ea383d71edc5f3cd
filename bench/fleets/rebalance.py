"""Meta's Rebalancer (local search) on a fleet without rules. Reads the request of peers.ts, prints a placement."""

import json
import math
import sys
from typing import Any

from rebalancer import ProblemSolver

MOVE_TYPES = ("singleFastMoveTypeSpec", "swapMoveTypeSpec", "swapFullWithEmptyContainersMoveTypeSpec")
# Its objective is not ours, so it gets the best of: packing by CPU or by memory, with either formula.
# The binding takes the formula by its number only.
SETTINGS = [(resource, formula) for resource in (0, 1) for formula in (1, 2)]


def solve(request: dict[str, Any], resource: int, formula: int) -> dict[str, str]:
    """The node of each pod. Pods are named `service/replica`, nodes by their index."""
    machines = {str(n): machine for n, machine in enumerate(request["machines"])}
    start = starts(request)
    pods = {pod: request["services"][int(pod.split("/")[0])] for pod in start}
    solver = ProblemSolver(service_name="restow", service_scope="bench")
    solver.set_object_name("pod").set_container_name("node")
    solver.set_assignment({node: [pod for pod in start if start[pod] == node] for node in machines})
    for k in range(3):
        solver.add_object_dimension(f"r{k}", {pod: service["requests"][k] for pod, service in pods.items()})
        solver.add_container_dimension(f"r{k}", {node: one["room"][k] for node, one in machines.items()})
        solver.add_constraint({"capacitySpec": {"name": f"r{k}", "scope": "node", "dimension": f"r{k}"}})
    pinned = [pod for pod, service in pods.items() if service.get("isPinned")]
    solver.add_constraint({"avoidMovingSpec": {"name": "pins", "objects": pinned}})
    prices = {node: machine["price"] for node, machine in machines.items()}
    goal = {"name": "bill", "scope": "node", "dimension": f"r{resource}", "formula": formula}
    solver.add_goal({"minimizeContainersSpec": {**goal, "containerCosts": prices}})
    moves: list[dict[str, Any]] = [{name: {}} for name in MOVE_TYPES]
    seconds = math.ceil(request["seconds"] / len(SETTINGS))
    solver.add_solver({"localSearchSolverSpec": {"moveTypeList": moves, "solveTime": seconds}})
    return dict(solver.solve()["assignment"])


def starts(request: dict[str, Any]) -> dict[str, str]:
    services = enumerate(request["services"])
    return {f"{s}/{i}": str(node) for s, service in services for i, node in enumerate(service["on"])}


def value(request: dict[str, Any], placement: dict[str, str]) -> float:
    price = sum(request["machines"][int(node)]["price"] for node in set(placement.values()))
    return float(price + request["alpha"] * len(placement.items() - starts(request).items()))


def main() -> None:
    request = json.load(sys.stdin)
    best = min((solve(request, *setting) for setting in SETTINGS), key=lambda one: value(request, one))
    counts = [[0] * len(request["machines"]) for _ in request["services"]]
    for pod, node in best.items():
        counts[int(pod.split("/")[0])][int(node)] += 1
    print(json.dumps(counts))


if __name__ == "__main__":
    main()
