import sys
from pathlib import Path

from restow import Restow

dump, prices = (Path(path).read_bytes() for path in sys.argv[1:])
plan = Restow().plan_files({"dump": dump, "prices": prices}, scores=True)
assert plan.bill and plan.bill.whole
print(f"Saves {plan.bill.whole.saved} {plan.cost.currency} per hour")
for each in plan.scores.replicas if plan.scores else []:
    print(each.replica, each.nodes[0].node, each.nodes[0].score)
