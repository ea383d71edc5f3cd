import json
import sys

from restow import Restow

with open(sys.argv[1], "rb") as file, Restow() as restow:
    cost = restow.plan(json.load(file)).cost
print(f"{cost.before} -> {cost.after} {cost.currency} per hour")
