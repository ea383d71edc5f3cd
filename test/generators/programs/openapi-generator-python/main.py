import os

import openapi_client as api

client = api.ApiClient(
    api.Configuration(host=os.environ["RESTOW_URL"], access_token=os.environ["RESTOW_KEY"])
)
request = api.PlanRequest.from_json(os.environ["REQUEST"])
request.snapshot.nodes[0] = api.Node(name="n1", price_per_hour="10.5", allocatable={"cpu": "4"})
plan = api.PlansApi(client).create_plan(request)
jobs = api.JobsApi(client)
job_id = jobs.create_job(request).id
events = jobs.watch_job(job_id)
job = jobs.get_job(job_id)
print(plan.cost.after, events.count("event: end"), job.state.value, job.plan.cost.after)
