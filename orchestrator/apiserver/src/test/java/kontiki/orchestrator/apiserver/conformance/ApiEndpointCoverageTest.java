package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks each API endpoint that the Kubernetes conformance tests use. */
@ExtendWith(ApiServerExtension.class)
class ApiEndpointCoverageTest {
  /** The message for an unknown path, as opposed to a missing object. */
  private static final String NO_SUCH_PATH = "the server could not find the requested resource";

  static final int ALL = 563;
  static final int MISSING = 0;

  /** Returns the lines of {@code endpoints.tsv}, each a path and an operation. */
  static List<String> lines() throws Exception {
    try (InputStream lines = ApiEndpointCoverageTest.class.getResourceAsStream("endpoints.tsv")) {
      return new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  void everyEndpointIsServed(ApiFixture api) throws Exception {
    List<String> missing = new ArrayList<>();
    int asked = 0;
    for (String line : lines()) {
      String[] cells = line.split("\t");
      for (String action : cells[1].split(" ")) {
        asked++;
        if (!isServed(api, cells[0], action)) {
          missing.add(action + " " + cells[0]);
        }
      }
    }
    assertThat(asked).isEqualTo(ALL);
    assertThat(missing).hasSize(MISSING);
  }

  private static boolean isServed(ApiFixture api, String template, String action) throws Exception {
    String path =
        template
            .replace("{namespace}", api.namespace())
            .replace("{name}", "none")
            .replace("{path}", "index");
    String method =
        switch (action) {
          case "list" -> "GET";
          case "deletecollection" -> "DELETE";
          default -> action.toUpperCase(Locale.ROOT);
        };
    if (action.equals("deletecollection")) {
      path += "?labelSelector=there-is%3Dnone";
    }
    String type = action.equals("patch") ? "application/merge-patch+json" : "application/json";
    TestClient.Response response =
        api.client().send(method, path, type, method.equals("GET") ? "" : "{}");
    return response.code() != 405
        && response.code() != 501
        && (response.code() != 404 || !response.body().string("message", "").equals(NO_SUCH_PATH));
  }
}
