package kontiki.node.setup.cli.status;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.problems.checks.UnreadableObjectProblem;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.pki.ca.PkiException;

/** Asks the API server for the stored objects that it cannot decrypt or decode. */
final class UnreadableObjectCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_NAMED_OBJECTS = 5;

  private UnreadableObjectCheck() {}

  /** Returns a line for each of the first objects, with the command that deletes it. */
  static List<String> warnings(ClusterSpec cluster) {
    try (ApiClient api = KubeconfigGenerator.connectAsAdmin(cluster);
        ApiTransport.Answer response =
            api.raw(ApiRequest.get(UnreadableObjectProblem.PATH).withTimeout(TIMEOUT))) {
      byte[] body = response.body().readAllBytes();
      return switch (response.status()) {
        case 200 -> describe(Json.parseObject(body).objects("items"));
        case 404 -> List.of(); // During an upgrade, the API server may still be an older release.
        default -> throw ApiClient.exceptionFor(response.status(), body);
      };
    } catch (IOException | ApiException | PkiException failure) {
      return List.of("could not check for unreadable objects: " + failure.getMessage());
    }
  }

  private static List<String> describe(List<JsonObject> items) {
    List<String> lines = new ArrayList<>();
    for (JsonObject item : items.subList(0, Math.min(items.size(), MAX_NAMED_OBJECTS))) {
      var problem = new UnreadableObjectProblem(item);
      lines.add(problem.cause() + "; " + problem.nextStep());
    }
    if (items.size() > MAX_NAMED_OBJECTS) {
      lines.add("more objects are unreadable: see 'kontiki ctl problems -A'");
    }
    return lines;
  }
}
