import json
import os

from restow_client import AuthenticatedClient
from restow_client.api.jobs import create_job, get_job, watch_job
from restow_client.api.plans import create_plan
from restow_client.models import PlanRequest

client = AuthenticatedClient(os.environ["RESTOW_URL"], token=os.environ["RESTOW_KEY"])
request = PlanRequest.from_dict(json.loads(os.environ["REQUEST"]))
request.snapshot.nodes[0].price_per_hour = "10.5"
plan = create_plan.sync(client=client, body=request)
job_id = create_job.sync(client=client, body=request).id
events = watch_job.sync(job_id, client=client)
job = get_job.sync(job_id, client=client)
print(plan.cost.after, events.count("event: end"), job.state.value, job.plan.cost.after)
