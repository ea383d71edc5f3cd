import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.openapitools.client.ApiClient;
import org.openapitools.client.JSON;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** An orchestrator's first calls. Each leaves the lists and maps that it does not need unset. */
class FirstCalls {
  static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("Expected " + expected + ", but found " + actual);
    }
  }

  static String example(String file) throws Exception {
    return Files.readString(Path.of(System.getenv("EXAMPLES"), file));
  }

  static Report report(ApiClient client, ReportRequest request) throws Exception {
    String n = null;
    return new ReportsApi(client).createReport(request, n);
  }

  /** The guide's loop for a report that answers 202. */
  static Report awaitReport(ReportsApi reports, String jobId) throws Exception {
    while (true) {
      try (var response = reports.getJobReportCall(jobId, "wait=5", null).execute()) {
        if (response.code() != 202) {
          return reports.getApiClient().handleResponse(response, Report.class);
        }
      }
    }
  }

  static void check(ApiClient client) throws Exception {
    var snapshot = Snapshot.fromJson(example("hand/snapshot.json"));
    @SuppressWarnings("unchecked")
    Map<String, Object> dump = JSON.getGson().fromJson(example("bill/dump.json"), Map.class);
    var options = new Options().maxMoves(20);
    String n = null;

    var key = new KeyRequest().name("k").addScopesItem(KeyRequest.ScopesEnum.PLAN);
    expect("k", new KeysApi(client).createKey(key).getName());

    var plans = new PlansApi(client);
    var plain = new PlanRequest().snapshot(snapshot);
    expect("2", plans.createPlan(plain).getCost().getAfter());
    var limited = new PlanRequest().snapshot(snapshot).options(options);
    expect("2", plans.createPlan(limited).getCost().getAfter());
    var scored = new PlanRequest().snapshot(snapshot).scores(true);
    expect(2, plans.createPlan(scored).getScores().getReplicas().size());
    var scores = new ScoresApi(client).scorePlaces(new ScoreRequest().snapshot(snapshot));
    expect(2, scores.getReplicas().size());
    var jobs = new JobsApi(client);
    var job = jobs.createJob(plain, n, "wait=50");
    expect("succeeded", job.getState().toString());

    expect("7300", report(client, new ReportRequest().snapshot(snapshot)).getMonthlySaving());
    var onDump = report(client, new ReportRequest().objects(dump)).getPlan();
    var fromDump = plans.createPlan(new PlanRequest().objects(dump));
    expect(onDump.getCost().getAfter(), fromDump.getCost().getAfter());
    expect("7300", awaitReport(new ReportsApi(client), job.getId()).getMonthlySaving());

    var deployments = new DeploymentsApi(client);
    deployments.putSnapshot("shop", snapshot, n, n);
    deployments.putOptions("shop", options);
    var planned = deployments.planDeployment("shop", n, "wait=50", new OptionChanges());
    expect("2", planned.getBest().getCost().getAfter());

    var subscription = new SubscriptionRequest().url("https://events.example.com/");
    expect(false, new EventsApi(client).createSubscription(subscription).getTypes().isEmpty());
  }
}
