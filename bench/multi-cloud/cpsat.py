"""CP-SAT on a snapshot of the benchmark multi-cloud. Reads the request, and prints its best plan of two slots."""

import json
import sys
import time
from itertools import product
from typing import Any

from ortools.sat.python import cp_model

SLOTS = (1, 2)
LAST = SLOTS[-1]
# Money is counted in millionths.
SCALE = 1_000_000


def amounts(resources: dict[str, str]) -> tuple[int, int]:
    return int(resources["cpu"].removesuffix("m")), int(resources["memory"].removesuffix("Mi"))


def by_link(rows: list[dict[str, Any]], field: str) -> dict[frozenset[str], Any]:
    return {frozenset((row["from"], row["to"])): row[field] for row in rows}


class Planning:
    """Capacity, keepSpread and latency limits in every slot. A node starts with at most one replica of a workload."""

    def __init__(self, snapshot: dict[str, Any], alpha: float) -> None:
        self.model = model = cp_model.CpModel()
        self.nodes = {node["name"]: node for node in snapshot["nodes"]}
        self.workloads = {workload["name"]: workload for workload in snapshot["workloads"]}
        self.regions = sorted({node["location"] for node in snapshot["nodes"]})
        self.used = {node: model.new_bool_var("") for node in self.nodes}
        self.busy = {slot: model.new_bool_var("") for slot in SLOTS}
        model.add(self.busy[2] <= self.busy[1])
        # Replicas after a slot: originals and new copies by node, and all of them by region.
        self.originals: dict[tuple[str, str, int], Any] = {}
        self.copies: dict[tuple[str, str, int], Any] = {}
        self.count: dict[tuple[str, str, int], Any] = {}
        self.present: dict[tuple[str, str, int], Any] = {}
        moves = sum(self.add_moves(name) for name in self.workloads)
        for name in self.workloads:
            self.add_regions(name)
        self.add_capacity()
        delays = by_link(snapshot["latency"]["pairs"], "microseconds")
        tariffs = by_link(snapshot.get("trafficPrices", []), "pricePerGB")
        for call in snapshot["calls"]:
            self.add_limit(call, delays)
        model.minimize(
            sum(round(SCALE * node["pricePerHour"]) * self.used[name] for name, node in self.nodes.items())
            + sum(self.traffic(call, tariffs) for call in snapshot["calls"] if tariffs)
            + round(SCALE * alpha) * (moves + sum(self.busy.values()))
        )

    def size(self, workload: str) -> int:
        return len(self.workloads[workload]["replicas"])

    def inside(self, region: str) -> list[str]:
        return [name for name, node in self.nodes.items() if node["location"] == region]

    def on(self, workload: str, node: str, slot: int) -> Any:
        return self.originals[workload, node, slot] + self.copies[workload, node, slot]

    def add_moves(self, name: str) -> Any:
        """Returns the number of moves."""
        model, workload = self.model, self.workloads[name]
        homes = [replica["node"] for replica in workload["replicas"]]
        movable, most = workload.get("movable", True), max(1, len(homes) - 1)
        for node in self.nodes:
            self.originals[name, node, 0], self.copies[name, node, 0] = int(node in homes), 0
            for slot in SLOTS:
                now, before = (name, node, slot), (name, node, slot - 1)
                self.originals[now] = model.new_int_var(0, int(node in homes), "")
                self.copies[now] = model.new_int_var(0, most * movable, "")
                model.add(self.originals[now] <= self.originals[before])
                model.add(self.originals[before] - self.originals[now] <= self.busy[slot])
                model.add(self.copies[now] >= self.copies[before])
                model.add(self.on(*now) <= most * (self.used[node] if slot == LAST else 1))
            if node in homes:
                model.add(self.originals[name, node, LAST] <= self.used[node])
                model.add(self.copies[name, node, LAST] <= most * self.originals[name, node, LAST])
        return sum(1 - self.originals[name, node, LAST] for node in homes)

    def add_regions(self, name: str) -> None:
        model, size = self.model, self.size(name)
        for slot in SLOTS:
            for region in self.regions:
                count = self.count[name, region, slot] = model.new_int_var(0, size, "")
                present = self.present[name, region, slot] = model.new_bool_var("")
                model.add(count == sum(self.on(name, node, slot) for node in self.inside(region)))
                model.add(count <= size * present)
                model.add(count >= present)
            model.add(sum(self.count[name, region, slot] for region in self.regions) == size)

    def add_capacity(self) -> None:
        for k in (0, 1):
            needs = [(name, amounts(workload["requests"])[k]) for name, workload in self.workloads.items()]
            room = {name: amounts(node["allocatable"])[k] for name, node in self.nodes.items()}
            for node in self.nodes:
                load = sum(need * self.on(name, node, LAST) for name, need in needs)
                self.model.add(load <= room[node] * self.used[node])
                for slot in SLOTS:
                    old = sum(need * self.originals[name, node, slot - 1] for name, need in needs)
                    new = sum(need * self.copies[name, node, slot] for name, need in needs)
                    self.model.add(old + new <= room[node])
            # These rows are redundant, and help the search.
            for region in self.regions:
                load = sum(need * self.count[name, region, LAST] for name, need in needs)
                self.model.add(load <= sum(room[node] * self.used[node] for node in self.inside(region)))

    def add_limit(self, call: dict[str, Any], delays: dict[frozenset[str], int]) -> None:
        for region, slot in product(self.regions, SLOTS):
            far = [
                h
                for h in self.regions
                if delays.get(frozenset((region, h)), 0) > call["maxLatencyMicroseconds"]
            ]
            for one, other in ((call["from"], call["to"]), (call["to"], call["from"])):
                too_far = sum(self.count[other, h, slot] for h in far)
                self.model.add(too_far <= self.size(other) * (1 - self.present[one, region, slot]))

    def traffic(self, call: dict[str, Any], tariffs: dict[frozenset[str], float]) -> Any:
        """A call's bytes are shared evenly among its pairs of replicas."""
        model, caller, callee = self.model, call["from"], call["to"]
        total = self.size(caller) * self.size(callee)
        pairs = {link: model.new_int_var(0, total, "") for link in product(self.regions, self.regions)}
        for g in self.regions:
            model.add(
                sum(pairs[g, h] for h in self.regions) == self.size(callee) * self.count[caller, g, LAST]
            )
            model.add(
                sum(pairs[h, g] for h in self.regions) == self.size(caller) * self.count[callee, g, LAST]
            )
        if min(self.size(caller), self.size(callee)) > 1:
            for (g, h), count in pairs.items():
                model.add_multiplication_equality(
                    count, self.count[caller, g, LAST], self.count[callee, h, LAST]
                )
        gigabytes = call["stress"] * 3600 / 1e9 / total
        return sum(int(SCALE * gigabytes * tariffs.get(frozenset(link), 0)) * n for link, n in pairs.items())

    def moves_in(self, solver: Any, slot: int) -> list[dict[str, str]]:
        def change(table: dict[tuple[str, str, int], Any], name: str, node: str) -> int:
            return int(solver.value(table[name, node, slot] - table[name, node, slot - 1]))

        return [
            {
                "workload": f"default/{name}",
                "replica": one["name"],
                "from": one["node"],
                "to": to,
                "mode": "surge",
            }
            for name, workload in self.workloads.items()
            for one, to in zip(
                [one for one in workload["replicas"] if change(self.originals, name, one["node"])],
                [node for node in self.nodes for _ in range(change(self.copies, name, node))],
                strict=True,
            )
        ]


def solve(request: dict[str, Any]) -> dict[str, Any]:
    start = time.process_time()
    planning = Planning(request["snapshot"], request["alpha"])
    solver = cp_model.CpSolver()
    solver.parameters.num_workers = 1
    solver.parameters.linearization_level = 2
    solver.parameters.relative_gap_limit = 0.002
    solver.parameters.max_deterministic_time = request["effort"]
    has_plan = solver.solve(planning.model) in (cp_model.OPTIMAL, cp_model.FEASIBLE)
    slots = [planning.moves_in(solver, slot) for slot in SLOTS if has_plan]
    return {
        "slots": [{"moves": moves} for moves in slots if moves],
        "bound": solver.best_objective_bound / SCALE,
        "seconds": time.process_time() - start,
    }


if __name__ == "__main__":
    print(json.dumps(solve(json.load(sys.stdin))))
